import type { Amendment, EnvoyLocation, ResourceType } from "../../core/lib/index.ts";
import type { Resource } from "./resource.ts";
import type { Stream } from "./stream.ts";
import type { Draft } from "./type-session.ts";

/** Returns one client's variant of a shared listener, with a version of its own, or the listener itself. */
export type Tailor = (listener: Resource) => Resource;

export const hasVariants = ({ variantAt }: Resource): boolean => variantAt !== undefined;

/** The response with the variants of its resources for an Envoy at this location. */
export const locatedDraft = (draft: Draft, location: EnvoyLocation | undefined): Draft =>
  location === undefined || !draft.resources.some(hasVariants)
    ? draft
    : {
        ...draft,
        resources: draft.resources.map((each) => (each.variantAt ? { ...each, ...each.variantAt(location) } : each)),
      };

/**
 * Variants of listeners for single clients of a proxy, by node ID. A variant is made when a response is sent, and never
 * stored. Rollouts, ACKs and NACKs refer to the shared listener.
 */
export class Tailoring {
  readonly #tailors = new Map<string, Tailor>();

  /** Replaces the tailor of a node. `streams` are that node's, and the caller must run them afterwards. */
  set(nodeId: string, tailor: Tailor | undefined, streams: readonly Stream[]): void {
    const before = this.#tailors.get(nodeId);
    if (tailor === undefined) this.#tailors.delete(nodeId);
    else this.#tailors.set(nodeId, tailor);
    const differs = (listener: Resource) =>
      (before?.(listener) ?? listener).version !== (tailor?.(listener) ?? listener).version;
    for (const stream of streams) stream.resend("listener", differs);
  }

  /** Returns a tailor that applies whichever tailor the node has at the time, and then `last`. */
  of(nodeId: string, last: Tailor = (listener) => listener): Tailor {
    return (listener) => last(this.#tailors.get(nodeId)?.(listener) ?? listener);
  }
}

export const tailored = (draft: Draft, tailor: Tailor): Draft =>
  draft.type === "listener" ? { ...draft, resources: draft.resources.map(tailor) } : draft;

/**
 * Amendments, which are bytes appended to a shared resource for one client, by node ID. Like variants of listeners,
 * they are applied only when a response is sent.
 */
export class Amending {
  readonly #amendments = new Map<string, readonly Amendment[]>();

  /** Replaces the amendments of a node. `streams` are that node's streams, which the caller must run afterwards. */
  set(nodeId: string, amendments: readonly Amendment[], streams: readonly Stream[]): void {
    const before = this.#amendments.get(nodeId) ?? [];
    if (amendments.length === 0) this.#amendments.delete(nodeId);
    else this.#amendments.set(nodeId, amendments);
    const changed = [
      ...amendments.filter(({ type, name, version }) => find(before, type, name)?.version !== version),
      ...before.filter(({ type, name }) => find(amendments, type, name) === undefined),
    ];
    for (const stream of streams) for (const { type, name } of changed) stream.resendOne(type, name);
  }

  of(nodeId: string): readonly Amendment[] {
    return this.#amendments.get(nodeId) ?? [];
  }
}

const find = (amendments: readonly Amendment[], type: ResourceType, name: string) =>
  amendments.find((each) => each.type === type && each.name === name);

export function amended(draft: Draft, amendments: readonly Amendment[]): Draft {
  if (!amendments.some(({ type }) => type === draft.type)) return draft;
  const resources = draft.resources.map((shared) => {
    const own = find(amendments, draft.type, shared.name);
    return own
      ? { ...shared, version: `${shared.version}-${own.version}`, body: Buffer.concat([shared.body, own.body]) }
      : shared;
  });
  return { ...draft, resources };
}
