/** The input: the bytes of a file or stream, JSON objects in memory, or the reason why it is unreadable. */
export type Input = {
  readonly name: string;
  /** Set if the file was found in a folder and not named by the user, so that it need not be a manifest. */
  readonly isFound?: true;
} & ({ readonly bytes: Uint8Array } | { readonly values: readonly unknown[] } | { readonly message: string });
