// Chooses the realm of Basic authentication. A browser remembers one password for each realm. Envoy's default realm is
// the request's URL, with which the browser asks again in each folder.
import { hash } from "node:crypto";

export const defaultRealm = "Restricted";

/**
 * Each list of users gets its own realm. Otherwise browsers would overwrite the password of one `basicAuth` with that
 * of another on the same site. The realm does not reveal the Secret's name.
 */
export const realmOf = (secretName: string, key: string): string =>
  `${defaultRealm} ${hash("sha256", `${secretName}/${key}`).slice(0, 6)}`;
