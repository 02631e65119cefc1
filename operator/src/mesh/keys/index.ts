export { createRootsBundle, type RootsBundleOptions } from "./roots-bundle.ts";
