// The node's end. The operator's is in `kubernetes`, so that nodes load no code for CAs or the API server.
export { keepNodeIdentity, type NodeIdentity } from "./keeper.ts";
