export { readNativeModule } from "../native.ts";
export { assertWasm } from "../check-module.ts";
export { parseImageReference, pushImage } from "../oci/index.ts";
export {
  annotationVersionForAbi,
  envoyVersionAnnotation,
} from "../version/index.ts";
export { packImage } from "./pack-image.ts";
