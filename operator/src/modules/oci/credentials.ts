import { compareText, fieldsOf, isFields, parseJson, Sensitive, textOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";

/** A user's credentials for a registry. */
export type RegistryCredentials =
  | { readonly kind: "password"; readonly user: string; readonly password: Sensitive }
  /** Exchanged for a token at the registry's token server. */
  | { readonly kind: "identity token"; readonly token: Sensitive }
  /** Sent to the registry unchanged. */
  | { readonly kind: "registry token"; readonly token: Sensitive };

const unreadable = (why: string) => new ModuleFault("Unauthorized", `the pull secret cannot be used: ${why}`);

type ImageName = { readonly registry: string; readonly repository: string };

/**
 * Lists the credentials for an image in a `.dockerconfigjson`: those for the longest path first, and a host before a pattern.
 *
 * https://kubernetes.io/docs/concepts/containers/images/#config-json
 */
export function listCredentials(
  config: Sensitive,
  { registry, repository }: ImageName,
): readonly RegistryCredentials[] {
  const parsed = parseJson(config.reveal());
  if (parsed === undefined) throw unreadable("it is not JSON");
  const auths = memberOf(parsed, "auths");
  if (!isFields(auths)) throw unreadable("it has no field auths");
  return Object.entries(auths)
    .map(([key, entry]) => ({ ...parseAuthKey(key), entry }))
    .filter(({ host, path }) => matchesHost(host, registry) && isPrefix(path, repository))
    .toSorted((one, other) => other.path.length - one.path.length || compareText(other.host, one.host))
    .flatMap(({ entry }) => credentialsOf(entry) ?? []);
}

export const findCredentials = (config: Sensitive, image: ImageName): RegistryCredentials | undefined =>
  listCredentials(config, image)[0];

/** Reads a member of a JSON object regardless of its name's case, as the kubelet does with Go's JSON parser. */
const memberOf = (value: unknown, name: string): unknown =>
  Object.entries(fieldsOf(value)).findLast(([key]) => key.toLowerCase() === name)?.[1];

/** The host and path of a key in `auths`, without an API version as in `https://index.docker.io/v1/`. */
function parseAuthKey(key: string): { readonly host: string; readonly path: string } {
  const [host = "", ...path] = key.replace(/^https?:\/\//, "").split("/");
  const isHub = ["docker.io", "index.docker.io"].includes(host);
  return {
    host: isHub ? "registry-1.docker.io" : host,
    path: path.filter((part, at) => part !== "" && (at > 0 || (part !== "v1" && part !== "v2"))).join("/"),
  };
}

/** `*` stands for any text within one label, as in `*-docker.pkg.dev`, but not for a port. */
function matchesHost(pattern: string, host: string): boolean {
  const [wanted, has] = [pattern.split(/\.|(?=:)/), host.split(/\.|(?=:)/)];
  return wanted.length === has.length && wanted.every((part, at) => matchesLabel(part, has[at] ?? ""));
}

function matchesLabel(pattern: string, label: string): boolean {
  const star = pattern.indexOf("*");
  if (star === -1 || label.startsWith(":")) return pattern === label;
  return label.startsWith(pattern.slice(0, star)) && label.slice(star).endsWith(pattern.slice(star + 1));
}

const isPrefix = (path: string, repository: string): boolean =>
  path === "" || path === repository || repository.startsWith(`${path}/`);

function credentialsOf(entry: unknown): RegistryCredentials | undefined {
  if (!isFields(entry)) throw unreadable("an entry of auths is not an object");
  const field = (name: string): string | undefined => textOf(memberOf(entry, name)) || undefined;
  const registryToken = field("registrytoken");
  if (registryToken !== undefined) return { kind: "registry token", token: new Sensitive(registryToken) };
  const identityToken = field("identitytoken");
  if (identityToken !== undefined) return { kind: "identity token", token: new Sensitive(identityToken) };
  const both = Buffer.from(field("auth") ?? "", "base64").toString("utf8");
  const colon = both.indexOf(":");
  const user = colon < 0 ? field("username") : both.slice(0, colon);
  const password = colon < 0 ? field("password") : both.slice(colon + 1);
  if (user === undefined || password === undefined) return undefined;
  return { kind: "password", user, password: new Sensitive(password) };
}
