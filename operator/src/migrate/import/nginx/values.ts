// Parses the values of ingress-nginx's annotations and ConfigMap: names, booleans, sizes, lists and variables.
import { isIP } from "node:net";
import { isAddressOrCidr, parseCidr } from "../../../core/lib/index.ts";

export type NamespacedName = { readonly namespace: string; readonly name: string };

/** Parses `name` or `namespace/name`. */
export function parseNamespacedRef(text: string, namespace: string): NamespacedName {
  const slash = text.indexOf("/");
  return slash === -1 ? { namespace, name: text } : { namespace: text.slice(0, slash), name: text.slice(slash + 1) };
}

export const isRfc1123Label = (text: string): boolean => /^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?$/.test(text);
export const isRfc1123Subdomain = (text: string): boolean =>
  text.length <= 253 && text.split(".").every((part) => /^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?$/.test(part));
export const isHostname = (text: string): boolean => isRfc1123Subdomain(text.replace(/^\*\./, "")) && isIP(text) === 0;
export const isValidNamespacedName = ({ namespace, name }: NamespacedName): boolean =>
  isRfc1123Label(namespace) && isRfc1123Subdomain(name);

/** Parses a boolean as does Go's `strconv.ParseBool`. */
export function parseFlag(text = ""): boolean | undefined {
  if (/^(?:1|t|T|true|TRUE|True)$/.test(text)) return true;
  return /^(?:0|f|F|false|FALSE|False)$/.test(text) ? false : undefined;
}

export const parseCount = (text = ""): number | undefined => (/^\d{1,15}$/.test(text) ? Number(text) : undefined);

/** Parses a size as nginx writes it: https://nginx.org/en/docs/syntax.html */
export function parseBytes(text = ""): number | undefined {
  const [, digits, unit = ""] = /^(\d{1,15})([kmg]?)$/.exec(text.toLowerCase()) ?? [];
  return digits === undefined ? undefined : Number(digits) * 1024 ** ["", "k", "m", "g"].indexOf(unit);
}

export const parseList = (text = ""): readonly string[] => [
  ...new Set(text.split(",").flatMap((item) => item.trim() || [])),
];

/** Returns an address or a range in CIDR notation. */
export function normalizeCidr(text: string): string | undefined {
  const { address, prefixLength } = parseCidr(text);
  return isAddressOrCidr(text) ? `${address}/${prefixLength}` : undefined;
}

/** Replaces the variables `$name`, `${name}` and `$1`. Those without a value stay. */
export const expandVariables = (text: string, valueOf: (name: string) => string | undefined): string =>
  text.replaceAll(
    /\$(?:(\d|[a-z_]\w*)|\{(\w+)\})/gi,
    (whole, plain?: string, braced?: string) => valueOf(plain ?? braced ?? "") ?? whole,
  );

export const hostVariables: readonly string[] = ["host", "http_host", "best_http_host", "server_name"];
export const schemeVariables: readonly string[] = ["scheme", "pass_access_scheme"];

/** The request header that a variable such as `http_user_agent` stands for. */
export const headerOfVariable = (variable: string): string | undefined =>
  variable.startsWith("http_") ? variable.slice("http_".length).replaceAll("_", "-").toLowerCase() : undefined;
