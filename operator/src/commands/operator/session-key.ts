import { randomBytes } from "node:crypto";
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../cluster/kubernetes/index.ts";
import { fieldsOf, Sensitive, textOf } from "../../core/lib/index.ts";
import { StartError } from "./options.ts";

const name = "gatewright-session-key";
const keyBytes = 32;

/** Reads or creates the key from which logins derive the keys of their sessions. All replicas share it. */
export async function findSessionKey(api: ApiServer, namespace: string): Promise<Sensitive> {
  const secrets = { group: "", version: "v1", plural: "secrets", namespace };
  const read = () => api.request({ method: "GET", path: resourcePath({ ...secrets, name }) });
  let answer = await read();
  if (answer.status === 404) {
    const metadata = { name, namespace, labels: { "app.kubernetes.io/managed-by": "gatewright" } };
    const data = { key: randomBytes(keyBytes).toString("base64") };
    const body = { apiVersion: "v1", kind: "Secret", metadata, immutable: true, data };
    answer = await api.request({ method: "POST", path: resourcePath(secrets), body });
    // Another replica was faster.
    if (answer.status === 409) answer = await read();
  }
  const secret = `Secret ${namespace}/${name}`;
  if (!isSuccess(answer)) throw new StartError(`${secret} cannot be read or created: ${apiFailure(answer)}`);
  const key = textOf(fieldsOf(fieldsOf(answer.body)["data"])["key"]);
  if (Buffer.from(key, "base64").length >= keyBytes) return new Sensitive(key);
  throw new StartError(
    `${secret} needs an entry "key" of at least ${keyBytes} bytes; delete it to have a new one created`,
  );
}
