import { type FilterCases, goodCasesOf, refusedCasesOf } from "./case.ts";

/** The password `secret`, hashed by `htpasswd -s`. */
const hash = "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";
const users = (text: string) => ({ users: { inlineString: text } });
const keys = (...credentials: readonly object[]) => ({ credentials, keySources: [{ header: "x-api-key" }] });

export const authenticationCases: FilterCases = {
  good: [
    ...goodCasesOf("basic_auth", "basic_auth.v3.BasicAuth", {
      "a user": users(`ann:${hash}`),
      "users and comments": {
        ...users(`# staff\nann:${hash}\n\nbob:${hash}\n`),
        forwardUsernameHeader: "x-user",
        realm: "staff",
      },
      bytes: { users: { inlineBytes: Buffer.from(`ann:${hash}`).toString("base64") } },
    }),
    ...goodCasesOf("api_key_auth", "api_key_auth.v3.ApiKeyAuth", {
      "a key": keys({ key: "k1", client: "ann" }),
      "keys in several places": {
        credentials: [
          { key: "k1", client: "ann" },
          { key: "k2", client: "ann" },
        ],
        keySources: [{ header: "authorization" }, { query: "key" }, { cookie: "key" }],
        forwarding: { header: "x-client", hideCredentials: true },
      },
    }),
  ],
  refused: [
    ...refusedCasesOf("basic_auth", "basic_auth.v3.BasicAuth", {
      "no password": [users("ann"), ".users"],
      "a password that is not hashed": [users("ann:secret"), ".users"],
      "a hash of another kind": [users("ann:$apr1$abc$0123456789012345678901"), ".users"],
      "a hash that is too short": [users("ann:{SHA}abc="), ".users"],
      "a user without a name": [users(`:${hash}`), ".users"],
      "a line that ends as on Windows": [users(`ann:${hash}\r\n`), ".users"],
      "a user twice": [users(`ann:${hash}\nann:${hash}`), ".users"],
    }),
    ...refusedCasesOf("api_key_auth", "api_key_auth.v3.ApiKeyAuth", {
      "a key twice": [keys({ key: "k1", client: "ann" }, { key: "k1", client: "bob" }), ".credentials[1].key"],
      "no place": [{ credentials: [{ key: "k", client: "c" }], keySources: [{}] }, ".keySources[0]"],
    }),
  ],
};
