export { createRootsBundle, type RootsBundleOptions } from "./roots-bundle.ts";
export { createIssuedKeys, type IssuedKeys } from "./issued-keys.ts";
