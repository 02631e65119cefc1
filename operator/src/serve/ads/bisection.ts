import { mentions, splitInHalves } from "../../core/lib/index.ts";
import type { XdsResource } from "./resource.ts";

/** An error that mentions more names than this does not say which resource is bad. */
const maxMentioned = 8;

/** Only this much of an error is searched for names; Envoy truncates it too. */
const maxText = 8192;

type NackedResource = { readonly resource: XdsResource; readonly message: string; readonly acceptedBefore: number };

/**
 * Finds the bad resources in a NACKed xDS response by sending parts of it: Envoy rejects a response as a whole.
 *
 * Some resources are rejected only because another is missing, as when two virtual hosts swap a domain. So a resource
 * that was rejected on its own is tried again if others were accepted after it.
 */
export class Bisection {
  readonly #queue: (readonly XdsResource[])[];
  #doubtful: NackedResource[] = [];
  #accepted = 0;
  readonly #retried = new Set<string>();

  constructor(rejected: readonly XdsResource[], message: string, isProven: (resource: XdsResource) => boolean) {
    this.#queue = firstGroups(rejected, message, isProven);
  }

  /** The resources to send next; undefined when the search is over. */
  get group(): readonly XdsResource[] | undefined {
    return this.#queue[0];
  }

  accepted(): void {
    this.#queue.shift();
    this.#accepted++;
    this.#reconsider();
  }

  rejected(message: string): void {
    const group = this.#queue.shift() ?? [];
    const [only, ...others] = group;
    if (others.length > 0) this.#queue.unshift(...splitInHalves(group));
    else if (only !== undefined) this.#doubtful.push({ resource: only, message, acceptedBefore: this.#accepted });
    this.#reconsider();
  }

  /** Skips the current group without an ACK or NACK, as when all its resources have changed meanwhile. */
  skipped(): void {
    this.#queue.shift();
    this.#reconsider();
  }

  /** The resources that were rejected on their own; empty until the search is over. */
  get culprits(): readonly { readonly resource: XdsResource; readonly message: string }[] {
    return this.#queue.length === 0 ? this.#doubtful : [];
  }

  #reconsider(): void {
    if (this.#queue.length > 0) return;
    const again = this.#doubtful.find(
      ({ resource, acceptedBefore }) => acceptedBefore < this.#accepted && !this.#retried.has(resource.name),
    );
    if (again === undefined) return;
    this.#retried.add(again.resource.name);
    this.#doubtful = this.#doubtful.filter((one) => one !== again);
    this.#queue.push([again.resource]);
  }
}

function firstGroups(
  rejected: readonly XdsResource[],
  message: string,
  isProven: (resource: XdsResource) => boolean,
): (readonly XdsResource[])[] {
  const text = message.slice(0, maxText);
  const named = rejected.filter((resource) => mentions(text, resource.name));
  // Resources that the error names are sent last, one by one: if the error is right, the search takes two responses.
  if (named.length > 0 && named.length <= maxMentioned && named.length < rejected.length)
    return [rejected.filter((resource) => !named.includes(resource)), ...named.map((resource) => [resource])];
  const proven = rejected.filter(isProven);
  if (proven.length === 0 || proven.length === rejected.length) return splitInHalves(rejected);
  return [proven, ...splitInHalves(rejected.filter((resource) => !isProven(resource)))];
}
