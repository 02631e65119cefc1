import { type Clock, systemClock } from "../../core/lib/index.ts";
import { typeTraits } from "./resource-types.ts";
import { encodeResponse } from "./response-encoding.ts";
import type { ResponseContent } from "./type-session.ts";

type EncodedResponse = {
  readonly content: ResponseContent;
  readonly serial: number;
  readonly nonce: string;
  /** The framed response, shared by all streams. */
  readonly framed: Buffer;
};

const forgetAfterMs = 1_000;

/** Encodes an xDS response only once for all Envoys that share a configuration and are to get that response. */
export class SharedResponseEncoder {
  readonly #nextSerial: () => number;
  readonly #clock: Clock;
  readonly #recent = new Map<string, EncodedResponse>();
  #isEvictionScheduled = false;
  #wasReused = false;

  constructor(nextSerial: () => number, clock: Clock = systemClock) {
    this.#nextSerial = nextSerial;
    this.#clock = clock;
  }

  /**
   * Encodes a response, or reuses an equal one. `after` is the serial number of the stream's last response. Only later
   * responses are reused, so that a stream never sees a nonce twice.
   */
  encode(content: ResponseContent, after: number): EncodedResponse {
    const recent = this.#recent.get(content.type);
    if (recent !== undefined && recent.serial > after && sameContent(recent.content, content)) {
      this.#wasReused = true;
      return recent;
    }
    const serial = this.#nextSerial();
    const nonce = serial.toString(36);
    const encoded = {
      content,
      serial,
      nonce,
      framed: encodeResponse(typeTraits[content.type].typeUrl, content, nonce),
    };
    this.#recent.set(content.type, encoded);
    this.#scheduleEviction();
    return encoded;
  }

  /** Keeps encoded responses only while clients reuse them, as when many connect at once. */
  #scheduleEviction(): void {
    if (this.#isEvictionScheduled) return;
    this.#isEvictionScheduled = true;
    this.#wasReused = false;
    this.#clock.after(forgetAfterMs, () => {
      this.#isEvictionScheduled = false;
      if (this.#wasReused) this.#scheduleEviction();
      else this.#recent.clear();
    });
  }
}

function sameContent(left: ResponseContent, right: ResponseContent): boolean {
  return sameItems(left.resources, right.resources) && sameItems(left.removed, right.removed);
}

function sameItems<T>(left: readonly T[], right: readonly T[]): boolean {
  return left.length === right.length && left.every((item, index) => item === right[index]);
}
