// The objects that can be backends. Policies and filters find them by *name*, which is `namespace/name` for a Service,
// and `Kind:namespace/name` for other kinds.
import { type BackendKind, backendKinds, objectKey, type StoredKinds, storedKinds } from "../core/store/index.ts";
import type { CauseSubject } from "./problem.ts";

/** The kinds of backends whose status lists Gateways, in `ancestors` or `parents`. */
export type ReportedBackendKind = {
  [Kind in BackendKind]: Extract<keyof NonNullable<StoredKinds[Kind]["status"]>, "ancestors" | "parents"> extends never
    ? never
    : Kind;
}[BackendKind];

/** `key` is `namespace/name`. */
export type BackendObject = { readonly kind: BackendKind; readonly key: string };

type KindRef = { readonly group?: string; readonly kind?: string };

/** The kind of backend that a reference names; undefined if it names none. */
export const backendKindOf = ({ group = "", kind = "Service" }: KindRef): BackendKind | undefined =>
  backendKinds.find((each) => each === kind && storedKinds[each].group === group);

export const formatBackendName = ({ kind, key }: BackendObject): string =>
  kind === "Service" ? key : `${kind}:${key}`;

export function parseBackendName(name: string): BackendObject {
  const kind = backendKinds.find((each) => name.startsWith(`${each}:`));
  return kind === undefined ? { kind: "Service", key: name } : { kind, key: name.slice(kind.length + 1) };
}

/** The backend that a policy or filter in `namespace` targets, if any. */
export function targetedBackend(ref: KindRef & { readonly name: string }, namespace: string): string | undefined {
  const kind = backendKindOf(ref);
  return kind && formatBackendName({ kind, key: objectKey(namespace, ref.name) });
}

/** Names a backend for messages, such as `Service shop/cart`. */
export function describeBackend(name: string): string {
  const { kind, key } = parseBackendName(name);
  return `${kind} ${key}`;
}

export const missingBackendCause = (name: string): { readonly subject: CauseSubject; readonly message: string } => ({
  subject: { ...parseBackendName(name), trouble: "missing" },
  message: `${describeBackend(name)} does not exist`,
});
