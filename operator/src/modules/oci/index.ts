export { findCredentials, listCredentials } from "./credentials.ts";
export { findImage, type Image, readConfig } from "./image.ts";
export { formatReference, type ImageReference, parseReference } from "./reference.ts";
export { parseManifest } from "./manifest.ts";
export { type Descriptor, digestOf, openRepository, referrersTag, type Repository } from "./registry.ts";
export { type LocalImage, pushImage, type PushOptions, type Referrer, requirePushAccess } from "./push.ts";
export { createUserClient } from "./user-client.ts";
