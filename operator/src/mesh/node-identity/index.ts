// The node's side of getting a certificate. The operator's side is in `kubernetes`, so that nodes load no code for CAs
// or the API server.
export { keepNodeIdentity, type NodeIdentity } from "./keeper.ts";
