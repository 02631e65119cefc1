export { findCredentials, listCredentials } from "./credentials.ts";
export { findImage, type Image, readConfig } from "./image.ts";
export { formatReference, type ImageReference, parseReference } from "./reference.ts";
export { type Descriptor, openRepository, type Repository } from "./registry.ts";
