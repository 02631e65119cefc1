import type { SecretObjectReference } from "@gatewright/crd-types/gateway/v1";
import { objectKey } from "../../core/store/index.ts";

export const coreGroup = "";
export const secretKind = "Secret";

/** Whether a reference points to a Secret, the default kind. */
export const isSecret = ({ group = coreGroup, kind = secretKind }: SecretObjectReference): boolean =>
  group === coreGroup && kind === secretKind;

export const keyOfRef = (ownNamespace: string, { namespace = ownNamespace, name }: SecretObjectReference): string =>
  objectKey(namespace, name);

/** The Secrets that references of a Gateway or ListenerSet name, permitted or not. */
export const secretKeysOf = (ownNamespace: string, refs: readonly SecretObjectReference[]): readonly string[] =>
  refs.filter(isSecret).map((ref) => keyOfRef(ownNamespace, ref));
