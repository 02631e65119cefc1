import type { PemBlock } from "../../core/lib/index.ts";

/** Restores the lines of a block that a template has indented, or that YAML or a secret store has put on one line. */
export function normalizePemBlock({ label, text }: PemBlock): string {
  const [begin, end] = [`-----BEGIN ${label}-----`, `-----END ${label}-----`];
  const base64 = text.slice(begin.length, -end.length).replaceAll(/\s|\\[rn]/g, "");
  return [begin, ...(base64.match(/.{1,64}/g) ?? []), end].join("\n");
}

const nonPemFormats: readonly (readonly [RegExp, string])[] = [
  [/^\s*LS0tLS1CRUdJTi/, "it is base64-encoded twice"],
  [/-BEGIN PKCS7-/, "it is PKCS #7, which openssl pkcs7 -print_certs converts"],
  [/CERTIFICATE REQUEST-/, "it is a signing request"],
  [/^0.*\uFFFD/s, "it is binary, such as DER or PKCS #12; convert it with openssl"],
];

/** Says that a text lacks a PEM block, and what it has instead. Never quotes the text. */
export function describeMissingPem(text: string, expectedKind: string): string {
  const [, actualFormat] = nonPemFormats.find(([form]) => form.test(text)) ?? [];
  return `contains no PEM ${expectedKind}${actualFormat === undefined ? "" : `: ${actualFormat}`}`;
}
