// `loadAuthoring` is released, so what it resolves to keeps its names.
export { readNativeModule } from "../native.ts";
export { assertWasm as expectWasm } from "../check-module.ts";
export { parseImageReference as parseReference, pushImage } from "../oci/index.ts";
export {
  annotationVersionForAbi as envoyOfAbi,
  envoyVersionAnnotation as versionAnnotation,
} from "../version/index.ts";
export { packImage } from "./pack-image.ts";
