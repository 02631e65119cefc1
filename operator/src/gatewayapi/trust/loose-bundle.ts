// Filters the CA bundle for calls by URL, which comes from the machine and from settings. Users cannot be expected to
// repair it, so a certificate that Envoy would reject or could not use is dropped, and the others stay.
import { splitCertificates } from "../../core/lib/index.ts";
import { readCertificate } from "./certificates.ts";
import { authoritiesInUse, caValidityOf, type DatedAuthority, phaseOf, phaseStartsOf } from "./validity.ts";

type ParsedAuthority = (DatedAuthority & { readonly pem: string }) | string;

/** A cache, because a machine has about 150 CAs, which all filters share. */
const cache = new Map<string, ParsedAuthority>();
const maxCached = 2_000;

function parseCaCached(pem: string): ParsedAuthority {
  const known = cache.get(pem);
  if (known !== undefined) return known;
  const certificate = readCertificate(pem);
  const parsed =
    typeof certificate === "string" ? certificate : { ...caValidityOf(certificate), pem: String(certificate) };
  if (cache.size >= maxCached) cache.clear();
  cache.set(pem, parsed);
  return parsed;
}

const loadableCasIn = (bundle: string) =>
  splitCertificates(bundle)
    .map(parseCaCached)
    .filter((each) => typeof each !== "string");

/** The CAs of a bundle that Envoy gets now, as for a BackendTLSPolicy. Without a time, all count as valid. */
export function currentCaBundle(bundle: string, nowMs: number | undefined): string {
  const all = loadableCasIn(bundle).map(
    (each) => ({ ...each, phase: nowMs === undefined ? "valid" : phaseOf(each, nowMs) }) as const,
  );
  // If no CA is usable, the bundle is passed on, so that Envoy's rejection reports the problem.
  return all.length === 0 ? bundle : [...new Set(authoritiesInUse(all).map(({ pem }) => pem))].join("");
}

/** When `currentCaBundle` may next change. */
export const deadlineOfBundle = (bundle: string, nowMs: number): number =>
  Math.min(
    ...loadableCasIn(bundle)
      .flatMap(phaseStartsOf)
      .filter((ms) => ms > nowMs),
  );

/** Names each certificate that `currentCaBundle` leaves out because Envoy cannot load it. */
export const unloadableCaMessages = (bundle: string): readonly string[] =>
  splitCertificates(bundle)
    .map(parseCaCached)
    .flatMap((each, index) =>
      typeof each === "string" ? `certificate ${index + 1} ${each}, so it is not sent to Envoy` : [],
    );
