import { errorMentionsName } from "../../core/envoy-facts/index.ts";
import { splitInHalves } from "../../core/lib/index.ts";
import type { XdsResource } from "./resource.ts";

/** An error that mentions more names than this does not say which resource is bad. */
const maxNamesInError = 8;

/** Only this much of an error is searched for names; Envoy truncates it too. */
const maxErrorLength = 8192;

type NackedResource = { readonly resource: XdsResource; readonly message: string; readonly acceptedBefore: number };

/**
 * Finds the bad resources in a NACKed xDS response by sending parts of it: Envoy rejects a response as a whole.
 *
 * Some resources are rejected only because another is missing, as when two virtual hosts swap a domain. So a resource
 * that was rejected on its own is tried again if others were accepted after it.
 */
export class Bisection {
  readonly #queue: (readonly XdsResource[])[];
  #rejectedAlone: NackedResource[] = [];
  #acceptedCount = 0;
  readonly #retried = new Set<string>();

  constructor(rejected: readonly XdsResource[], message: string, wasAckedBefore: (resource: XdsResource) => boolean) {
    this.#queue = initialBisectionGroups(rejected, message, wasAckedBefore);
  }

  /** The resources to send next; undefined when the search is over. */
  get group(): readonly XdsResource[] | undefined {
    return this.#queue[0];
  }

  accepted(): void {
    this.#queue.shift();
    this.#acceptedCount++;
    this.#queueRetryIfDue();
  }

  rejected(message: string): void {
    const group = this.#queue.shift() ?? [];
    const [only, ...others] = group;
    if (others.length > 0) this.#queue.unshift(...splitInHalves(group));
    else if (only !== undefined)
      this.#rejectedAlone.push({ resource: only, message, acceptedBefore: this.#acceptedCount });
    this.#queueRetryIfDue();
  }

  /** Skips the current group without an ACK or NACK, as when all its resources have changed meanwhile. */
  skipped(): void {
    this.#queue.shift();
    this.#queueRetryIfDue();
  }

  /** The resources that were rejected on their own; empty until the search is over. */
  get culprits(): readonly { readonly resource: XdsResource; readonly message: string }[] {
    return this.#queue.length === 0 ? this.#rejectedAlone : [];
  }

  #queueRetryIfDue(): void {
    if (this.#queue.length > 0) return;
    const toRetry = this.#rejectedAlone.find(
      ({ resource, acceptedBefore }) => acceptedBefore < this.#acceptedCount && !this.#retried.has(resource.name),
    );
    if (toRetry === undefined) return;
    this.#retried.add(toRetry.resource.name);
    this.#rejectedAlone = this.#rejectedAlone.filter((one) => one !== toRetry);
    this.#queue.push([toRetry.resource]);
  }
}

function initialBisectionGroups(
  rejected: readonly XdsResource[],
  message: string,
  wasAckedBefore: (resource: XdsResource) => boolean,
): (readonly XdsResource[])[] {
  const text = message.slice(0, maxErrorLength);
  const namedInError = rejected.filter((resource) => errorMentionsName(text, resource.name));
  // Resources that the error names are sent last, one by one: if the error is right, the search takes two responses.
  if (namedInError.length > 0 && namedInError.length <= maxNamesInError && namedInError.length < rejected.length)
    return [
      rejected.filter((resource) => !namedInError.includes(resource)),
      ...namedInError.map((resource) => [resource]),
    ];
  const ackedBefore = rejected.filter(wasAckedBefore);
  if (ackedBefore.length === 0 || ackedBefore.length === rejected.length) return splitInHalves(rejected);
  return [ackedBefore, ...splitInHalves(rejected.filter((resource) => !wasAckedBefore(resource)))];
}
