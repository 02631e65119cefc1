// This file loads Sigstore's libraries: import it only where a policy asks for signatures.
//
// A hash proves which file runs, but the extension's author chooses the hash. The code that fetches a module verifies
// its signature before unpacking, so all paths to an Envoy share one check. An admission controller would miss moved
// tags, files and standalone mode, and cosign would add a program and a process. The cache records the signer and not a
// verdict, so a new policy needs no new fetch; only Gatewright may write to the cache. An attestation is not an
// approval, and does not count.
//
// Verification is offline: with updates by TUF, a module could pass or fail without an edit. So new keys of Sigstore
// need a release or a `trustRoot`. A signature by key needs no entry in the public log, which would publish the names
// of private modules.
//
// Envoys fall back only to builds that passed the current policy, and edits keep old code for seconds at most. A module
// that cannot be verified again stops running; otherwise anybody who can take the registry down could keep code running
// that was signed with a stolen key.
export { signedFile } from "./file-signatures.ts";
export { signedImage } from "./image-signatures.ts";
export { findSigner } from "./verify.ts";
