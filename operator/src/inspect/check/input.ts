import type { Fields } from "../../core/lib/index.ts";

/** A folder that is applied as a whole. `file` says so: its kustomization, or one of Flux. */
export type AppliedFolder = { readonly folder: string; readonly file: string };

/** An object that kustomize has made of a file. */
export type RenderedObject = { readonly value: Fields; readonly installation: AppliedFolder };

/** The input: the bytes of a file or stream, JSON objects in memory, or the reason why it is unreadable. */
export type Input = {
  readonly name: string;
  /** Set if the file was found in a folder and not named by the user, so that it need not be a manifest. */
  readonly isFound?: true;
  /** The objects that count in place of the file's own. A patch or a kustomization may have none. */
  readonly rendered?: readonly RenderedObject[];
  /** Set if the cluster may get the file's objects in another form, or not at all. `file` is to blame. */
  readonly unrendered?: { readonly file: string; readonly message: string };
} & ({ readonly bytes: Uint8Array } | { readonly values: readonly unknown[] } | { readonly message: string });
