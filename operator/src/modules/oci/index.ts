export { listCredentials } from "./credentials.ts";
export { findImage, readImageConfig } from "./image.ts";
export { formatImageReference, type ImageReference, parseImageReference } from "./reference.ts";
export { parseOciManifest } from "./manifest.ts";
export { type Descriptor, openRepository, referrersTag, type Repository, sha256Digest } from "./registry.ts";
export { type LocalImage, pushImage, type Referrer, requirePushAccess } from "./push.ts";
export { createUserClient } from "./user-client.ts";
