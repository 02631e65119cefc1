export * from "../serve/ads/index.ts";
export { awaitedFiles, type Verdict } from "./lib.ts";

type Encoded = { readonly body: Uint8Array };

const contains = ({ body }: Encoded, mark: string): boolean => Buffer.from(body).includes(mark);

/** @deprecated Read `Resource.facts`. */
export const hasNetworkModule = (encoded: Encoded): boolean => contains(encoded, ".DynamicModuleNetworkFilter");

/** @deprecated Read `Resource.isSentAlone`. */
export const hasCode = (encoded: Encoded): boolean =>
  [".dynamic_modules.v3.DynamicModule", ".lua.v3.Lua", ".wasm.v3.Wasm"].some((mark) => contains(encoded, mark));

/** @deprecated Read `Resource.facts`. */
export const hasGuard = (listener: Encoded, name = ""): boolean => contains(listener, `guard ${name}`);

/** @deprecated The delivery marks such listeners by itself. */
export const withStaleGuard = (listener: Uint8Array, name: string): Buffer =>
  Buffer.from(Buffer.from(listener).toString("latin1").replaceAll(`guard ${name}`, `stale ${name}`), "latin1");
