// The server and its relays handle encoded resources. They recognize extensions by these texts, which is much cheaper than decoding.
type Encoded = { readonly body: Uint8Array };

export const contains = ({ body }: Encoded, mark: string | Buffer): boolean =>
  Buffer.from(body.buffer, body.byteOffset, body.length).includes(mark);

export const hasModule = (encoded: Encoded): boolean => contains(encoded, ".dynamic_modules.v3.DynamicModule");

/** Also true of a listener with any network extension, which lists the type as allowed. */
export const hasNetworkModule = (encoded: Encoded): boolean => contains(encoded, ".DynamicModuleNetworkFilter");

/** Whether a filter runs users' code, which Envoy may reject. */
export const hasCode = (encoded: Encoded): boolean =>
  hasModule(encoded) || contains(encoded, ".lua.v3.Lua") || contains(encoded, ".wasm.v3.Wasm");

/** Whether a listener's metadata names this network guard, or any. */
export const hasGuard = (listener: Encoded, name = ""): boolean => contains(listener, `guard ${name}`);

/** A listener with another key for the guard in its metadata. Both keys have the same length, so the encoding stays valid. */
export const withStaleGuard = (listener: Uint8Array, name: string): Buffer =>
  Buffer.from(Buffer.from(listener).toString("latin1").replaceAll(`guard ${name}`, `stale ${name}`), "latin1");
