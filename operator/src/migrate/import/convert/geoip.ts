// Converts request headers whose whole value is a variable of ingress-nginx's GeoIP2 module.
import type { GeoIP, GeoIPPolicy } from "@gatewright/crd-types/config/v1";
import { type DatabaseKind, databaseKinds } from "../../../core/envoy-facts/index.ts";
import { typedForms } from "../../../filters/index.ts";
import { isConfigEnabled } from "../nginx/controller.ts";
import { statementsAt } from "../nginx/locations.ts";
import { statementsOfKind } from "../nginx/snippet.ts";
import { type LocationScope, type NginxConversion, noteSubject } from "./scope.ts";

const variables: Readonly<Record<DatabaseKind, RegExp>> = {
  country: /^\$\{?geoip2_(?:city_)?country_code\}?$/,
  asn: /^\$\{?geoip2_asn\}?$/,
};

const editions: Readonly<Record<DatabaseKind, string>> = { country: "GeoLite2-Country", asn: "GeoLite2-ASN" };

const credentialsSecret = "maxmind";

export const describeMaxMind = (kind: DatabaseKind, rootNamespace: string): string =>
  `${editions[kind]}, once Secret ${rootNamespace}/${credentialsSecret} has your account ID at MaxMind as username and a license key as password`;

/** The `geoIP` filter for the headers that a location fills from GeoIP2 variables. Empty if it sets no such header. */
export function convertGeoIPHeaders(scope: LocationScope): GeoIP {
  const { server, location, controller, options, needs, notes } = scope;
  if (!isConfigEnabled(controller, "use-geoip2")) return {};
  const edits = statementsOfKind(statementsAt(server, location), "header").filter(({ of }) => of === "request");
  const last = [...new Map(edits.map((edit) => [edit.name, edit])).values()];
  const entries = databaseKinds.flatMap((kind) => {
    const field = `${kind}Header`;
    const isAllowed = (name: string) => typedForms({ geoIP: { [field]: name } })[0]?.problem() === undefined;
    const edit = last.find(({ name, value }) => variables[kind].test(value) && isAllowed(name));
    if (edit === undefined) return [];
    needs.add(kind);
    notes.confirm(
      noteSubject(scope, edit.topic),
      `the header ${edit.name} comes from ${describeMaxMind(kind, options.rootNamespace)}`,
    );
    return [[field, edit.name]];
  });
  return Object.fromEntries(entries);
}

/** Where MaxMind serves its free database of a kind. */
export const maxMindDatabase = (kind: DatabaseKind) => ({
  url: `https://download.maxmind.com/geoip/databases/${editions[kind]}/download?suffix=tar.gz`,
  credentialsSecret,
});

/** The GeoIP databases for the MeshConfig. Undefined if no location needs one. */
export function geoIPDatabases({ needs }: NginxConversion): GeoIPPolicy | undefined {
  const entries = databaseKinds
    .filter((kind) => needs.has(kind))
    .map((kind) => [`${kind}Database`, maxMindDatabase(kind)]);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
