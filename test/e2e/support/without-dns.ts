// For `node --import`: no name resolves, as in a network that only a forward proxy leaves.
import dns from "node:dns/promises";
import { syncBuiltinESMExports } from "node:module";

dns.lookup = (host: string): Promise<never> => Promise.reject(new Error(`getaddrinfo ENOTFOUND ${host}`));
syncBuiltinESMExports();
