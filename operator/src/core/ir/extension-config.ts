/** An encoded `google.protobuf.Any`, already checked. */
export type ExtensionConfig = { readonly typeUrl: string; readonly value: Uint8Array };
