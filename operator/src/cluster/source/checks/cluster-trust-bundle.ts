import { type Fields, fieldsOf, textOf } from "../../../core/lib/index.ts";
import { maxTrustBundleBytes, readTrustBundle } from "../../../core/kubernetes-facts/index.ts";
import { type ApiViolation, invalid, tooLong, violationAt } from "./violation.ts";
import { labelViolations, subdomainViolations } from "./names.ts";

// https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/#cluster-trust-bundles

/**
 * Returns the check of a bundle's name. If the bundle has a signer, its name must start with the signer's: a bundle of
 * `example.com/signer` may be named `example.com:signer:v1`.
 */
export function bundleNameViolations(bundle: Fields): (name: string) => readonly string[] {
  const signer = textOf(fieldsOf(bundle["spec"])["signerName"]);
  if (signer === "")
    return (name) =>
      name.includes(":")
        ? ['ClusterTrustBundle without signer name must not have ":" in its name']
        : subdomainViolations(name);
  const prefix = `${signer.replaceAll("/", ":")}:`;
  return (name) =>
    name.startsWith(prefix)
      ? subdomainViolations(name.slice(prefix.length))
      : [`ClusterTrustBundle for signerName ${signer} must be named with prefix ${prefix}`];
}

/** The API server's checks of a ClusterTrustBundle beyond its schema. */
export function clusterTrustBundleViolations(bundle: Fields): readonly ApiViolation[] {
  const spec = fieldsOf(bundle["spec"]);
  const signer = textOf(spec["signerName"]);
  return [...(signer === "" ? [] : signerViolations(signer)), ...textViolations(textOf(spec["trustBundle"]))];
}

function textViolations(text: string): readonly ApiViolation[] {
  const path = ["spec", "trustBundle"];
  if (Buffer.byteLength(text) > maxTrustBundleBytes) return [tooLong(path, maxTrustBundleBytes)];
  const parsed = readTrustBundle(text);
  // Never quote the text: it may contain a private key by mistake.
  return parsed.kind === "certificates"
    ? []
    : parsed.problems.map((problem) => violationAt(path, `Invalid value: "<value omitted>": ${problem}`));
}

function signerViolations(signer: string): readonly ApiViolation[] {
  const path = ["spec", "signerName"];
  const [domain = "", name, ...others] = signer.split("/");
  if (name === undefined || others.length > 0)
    return [invalid(path, signer, "must be a fully qualified domain and path of the form 'example.com/signer-name'")];
  const labels = domain.split(".");
  return [
    ...(domain.length > maxDomain ? [tooLong(path, maxDomain)] : []),
    ...firstViolations(labels, labelViolations).map((violation) => invalid(path, domain, violation)),
    ...(labels.length < 2
      ? [invalid(path, domain, "should be a domain with at least two segments separated by dots")]
      : []),
    ...firstViolations(name.split("."), subdomainViolations).map((violation) => invalid(path, name, violation)),
  ];
}

const maxDomain = 253;

/** Returns only the problems of the first invalid part, since others would repeat them. */
function firstViolations(
  parts: readonly string[],
  violationsOf: (part: string) => readonly string[],
): readonly string[] {
  for (const part of parts) {
    const violations = violationsOf(part);
    if (violations.length > 0)
      return violations.map((violation) => `validating label ${JSON.stringify(part)}: ${violation}`);
  }
  return [];
}
