// Parses and validates a kubeconfig before client-node sees it, because client-node's parser quotes secrets in its
// errors, and accepts a number as a token.
import { readFile } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { decode } from "@gatewright/crd-types/text";
import { messageOf } from "../../core/lib/index.ts";
import { readYaml, type YamlPosition } from "../../core/text/index.ts";
import { ClusterError } from "./cluster-error.ts";
import {
  base64,
  type FieldParser,
  file as filePath,
  flag,
  InvalidFieldError,
  listOf,
  mapOf,
  struct,
  text as string,
} from "./shape.ts";

const exactString =
  (expected: string): FieldParser<string> =>
  (value, path, folder) => {
    if (["", expected].includes(string(value, path, folder))) return expected;
    throw new InvalidFieldError(path, `must be ${expected}`);
  };

const listWithUniqueNames =
  <T extends { readonly name?: string }>(entry: FieldParser<T>): FieldParser<readonly T[]> =>
  (value, path, folder) => {
    const entries = listOf(entry)(value, path, folder);
    const names = new Set<string>();
    for (const [index, { name = "" }] of entries.entries()) {
      if (names.has(name)) throw new InvalidFieldError([...path, index, "name"], "is duplicated");
      names.add(name);
    }
    return entries;
  };

const parseCluster = struct({
  server: string,
  "tls-server-name": string,
  "insecure-skip-tls-verify": flag,
  "certificate-authority": filePath,
  "certificate-authority-data": base64,
  "proxy-url": string,
  extensions: listOf(struct({ name: string, extension: (value) => value })),
});

const parseExec = struct({
  // A command without a slash is searched on the PATH.
  command: (value, ...at) => (string(value, ...at).includes("/") ? filePath : string)(value, ...at),
  args: listOf(string),
  env: listOf(struct({ name: string, value: string })),
  apiVersion: string,
  installHint: string,
  provideClusterInfo: flag,
  interactiveMode: string,
});

const parseUser = struct({
  "client-certificate": filePath,
  "client-certificate-data": base64,
  "client-key": filePath,
  "client-key-data": base64,
  token: string,
  tokenFile: filePath,
  username: string,
  password: string,
  as: string,
  "as-uid": string,
  "as-groups": listOf(string),
  "as-user-extra": mapOf(() => listOf(string)),
  "auth-provider": struct({ name: string, config: mapOf(() => string) }),
  exec: parseExec,
});

/** https://kubernetes.io/docs/reference/config-api/kubeconfig.v1/ */
const parseKubeconfigFields = struct({
  kind: exactString("Config"),
  apiVersion: exactString("v1"),
  "current-context": string,
  contexts: listWithUniqueNames(
    struct({ name: string, context: struct({ cluster: string, user: string, namespace: string }) }),
  ),
  clusters: listWithUniqueNames(struct({ name: string, cluster: parseCluster })),
  users: listWithUniqueNames(struct({ name: string, user: parseUser })),
});

/** The content of a kubeconfig, with absolute file paths. */
export type Kubeconfig = ReturnType<typeof parseKubeconfigFields>;
export type ClusterFields = ReturnType<typeof parseCluster>;
export type UserFields = ReturnType<typeof parseUser>;
export type ExecFields = ReturnType<typeof parseExec>;

/** Reads a kubeconfig; undefined if the file does not exist. */
export async function readKubeconfigFile(file: string): Promise<Kubeconfig | undefined> {
  let bytes: Buffer;
  try {
    bytes = await readFile(file);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return undefined;
    throw new ClusterError(`kubeconfig ${file} cannot be read: ${messageOf(error)}`);
  }
  return parseKubeconfig(bytes, file);
}

/** Parses a kubeconfig as kubectl does. Errors never quote its content, which may be secret. */
export function parseKubeconfig(bytes: Uint8Array, file: string): Kubeconfig {
  const decoded = decode(bytes);
  const invalidError = (message: string, line: number) =>
    new ClusterError(`kubeconfig ${file} is not valid: line ${line}: ${message}`);
  if (typeof decoded !== "string") throw invalidError(decoded.message, decoded.line);
  // Files that were joined bring their byte order marks, which would become part of a key.
  const text = decoded.replaceAll(/^\uFEFF/gm, "");
  const lineAt = (offset: number) => text.slice(0, offset).split("\n").length;
  const read = readYaml(text, { isTraced: true });
  if (read.kind === "problem") throw invalidError(read.message, lineAt(read.offset));
  try {
    return parseKubeconfigFields(read.value, [], dirname(resolve(file)));
  } catch (error) {
    throw error instanceof InvalidFieldError
      ? invalidError(error.message, lineAt(offsetOf(read.spot, error.path)))
      : error;
  }
}

function offsetOf(root: YamlPosition | undefined, path: InvalidFieldError["path"]): number {
  let spot = root;
  let offset = 0;
  for (const part of path) {
    spot = typeof part === "number" ? spot?.items?.[part] : spot?.fields?.get(part);
    offset = spot?.offset ?? offset;
  }
  return offset;
}
