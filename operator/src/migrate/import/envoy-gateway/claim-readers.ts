// Adapts the imported headers and scripts that read JWT claims from Envoy's metadata. Envoy Gateway stores claims under
// the provider's name, and Gatewright stores those of all providers under one key.
import { claimsKey, claimsNamespace } from "../../../filters/index.ts";
import type { EnvoyGatewayConversion } from "./conversion.ts";
import { type SpecField, specFieldOf } from "./field.ts";

const claimProviderPattern = new RegExp(
  String.raw`(?<=%DYNAMIC_METADATA\(${claimsNamespace.replaceAll(".", "\\.")}:)[^:)]+`,
  "g",
);

/** A header's value, whose commands read the claims from our key. */
export const withOurClaimsKey = (value: string): string => value.replaceAll(claimProviderPattern, claimsKey);

const providerNames = ({ all }: EnvoyGatewayConversion): ReadonlySet<string | undefined> =>
  new Set(
    all("SecurityPolicy")
      .flatMap((policy) => specFieldOf(policy).at("jwt.providers").items)
      .map((provider) => provider.at("name").text),
  );

/** Asks about a header that read the claims of one provider, if it could now get those of another. */
export function noteClaimHeader(conversion: EnvoyGatewayConversion, header: SpecField): void {
  const value = header.at("value");
  const [provider] = value.text?.match(claimProviderPattern) ?? [];
  if (provider !== undefined && [...providerNames(conversion)].some((name) => name !== provider))
    conversion.notes.confirm(
      value.subject,
      `the header ${header.at("name").text} gets this claim from any JWT provider of its rule, not only from ${provider}`,
    );
}

/**
 * Makes the targets of a script or processor fail closed if it reads JWT claims. It would no longer find them, and if
 * it is a guard, it might admit everybody.
 */
export function checkClaimReader(
  conversion: EnvoyGatewayConversion,
  field: SpecField,
  texts: readonly (string | undefined)[],
): void {
  const names = [...providerNames(conversion)];
  const isClaimsKeyChanged = names.length === 0 || names.some((name) => name !== claimsKey);
  if (isClaimsKeyChanged && texts.some((text) => text?.includes("jwt_authn")))
    conversion.verdicts.refuse(
      field,
      `it reads the metadata ${claimsNamespace}, where a JWT's claims are now under the key "${claimsKey}" and not under the provider's name: make it read that key`,
      { ignore: `convert it as it is, because it reads the key "${claimsKey}"` },
    );
}
