// The GeoIP databases that a class names, in which filters look up the addresses of clients.
import {
  type GeoIPDatabase,
  HTTPFilterReasonDatabaseUnavailable,
  type MeshConfig,
  MeshConfigReasonInvalid,
} from "@gatewright/crd-types/config/v1";
import { type DatabaseKind, databaseKinds } from "../core/envoy-facts/index.ts";
import { type Graph, Sensitive, type Table } from "../core/lib/index.ts";
import { parseDurationMs } from "../core/kubernetes-facts/index.ts";
import { objectKey, type Store } from "../core/store/index.ts";
import type { WantedDatabase, DatabaseSource } from "../modules/index.ts";
import { entryText } from "./entry-text.ts";
import { describeClass } from "./messages.ts";
import type { Problem } from "./problem.ts";
import type { ClassFilters, ClassView, FilterNeed } from "./views.ts";

export const databaseField = (kind: DatabaseKind): string => `spec.geoIP.${kind}Database`;

export const geoIpDatabasesOf = (mesh: MeshConfig | undefined): readonly (readonly [DatabaseKind, GeoIPDatabase])[] =>
  databaseKinds.flatMap((kind) => {
    const database = mesh?.spec?.geoIP?.[`${kind}Database`];
    return database ? [[kind, database] as const] : [];
  });

export const hasGeoIpDatabases = (mesh: MeshConfig | undefined): boolean => mesh?.spec?.geoIP !== undefined;

/** Why the Envoys of a class cannot look up what a filter needs. */
export function missingDatabaseReason({ databases = [] }: FilterNeed, filters: ClassFilters): string | undefined {
  if (databases.length > 0 && filters.isOfNodes) return "the Envoys of the mesh have no GeoIP databases";
  const kind = databases.find((each) => !filters.databases?.includes(each));
  return (
    kind && `${describeClass(filters.className)} has no ${kind} database; set ${databaseField(kind)} in its MeshConfig`
  );
}

const defaultRefreshMs = 24 * 3_600_000;
/** The longest `refreshInterval`. A timer of Node.js cannot wait for much longer. */
const maxRefreshMs = 21 * defaultRefreshMs;

/** The time between two fetches of a database. Undefined if `refreshInterval` is out of range. */
function refreshMsOf({ refreshInterval }: GeoIPDatabase): number | undefined {
  const ms = refreshInterval === undefined ? defaultRefreshMs : (parseDurationMs(refreshInterval) ?? 0);
  return ms >= 1_000 && ms <= maxRefreshMs ? ms : undefined;
}

export const databaseProblems = (mesh: MeshConfig): readonly Problem[] =>
  geoIpDatabasesOf(mesh)
    .filter(([, database]) => refreshMsOf(database) === undefined)
    .map(([kind, { refreshInterval }]) => ({
      reason: MeshConfigReasonInvalid,
      field: `${databaseField(kind)}.refreshInterval`,
      message: `${refreshInterval} is not a duration from 1s to 504h; the default applies`,
    }));

export const databaseSecretProblems = (mesh: MeshConfig, store: Store): readonly Problem[] =>
  geoIpDatabasesOf(mesh)
    .map(([kind, database]) => credentialsOf(kind, database, mesh, store))
    .filter((credentials) => "message" in credentials);

/** The databases to fetch, by the name of the class. */
export function createDesiredDatabases(
  graph: Graph,
  store: Store,
  classes: Table<ClassView>,
  classFilters: Table<ClassFilters>,
): Table<readonly WantedDatabase[]> {
  const users = graph.index("gatewaysWithDatabases", classFilters, ({ className, databases }) =>
    databases ? [className] : [],
  );
  return graph.map("wantedDatabases", {
    from: classes,
    compute: ({ mesh }, className): readonly WantedDatabase[] | undefined => {
      if (mesh?.spec?.geoIP === undefined) return undefined;
      const gateways = [...(users.get(className) ?? [])].toSorted();
      return geoIpDatabasesOf(mesh).map(([kind, database]) => ({
        className,
        kind,
        gateways,
        source: sourceOf(kind, database, mesh, store),
      }));
    },
  });
}

function sourceOf(
  kind: DatabaseKind,
  database: GeoIPDatabase,
  mesh: MeshConfig,
  store: Store,
): DatabaseSource | string {
  const credentials = credentialsOf(kind, database, mesh, store);
  if ("message" in credentials) return credentials.message;
  const { url, sha256 } = database;
  const { fetch } = mesh.spec?.modules ?? {};
  const refreshMs = refreshMsOf(database) ?? defaultRefreshMs;
  return { url, refreshMs, ...(sha256 !== undefined && { sha256 }), ...(fetch && { fetch }), ...credentials };
}

/** The credentials for fetching a database, from its Secret, or why they cannot be read. */
function credentialsOf(
  kind: DatabaseKind,
  { url, credentialsSecret }: GeoIPDatabase,
  { metadata }: MeshConfig,
  { objects }: Store,
): Pick<DatabaseSource, "authorization" | "pullSecret"> | Problem {
  if (credentialsSecret === undefined) return {};
  const key = objectKey(metadata.namespace ?? "", credentialsSecret);
  const problem = (trouble: "missing" | "invalid", why: string): Problem => ({
    reason: HTTPFilterReasonDatabaseUnavailable,
    field: `${databaseField(kind)}.credentialsSecret`,
    message: `Secret ${key} ${why}`,
    subject: { kind: "Secret", key, trouble },
  });
  const secret = objects.Secret.get(key);
  if (secret === undefined) return problem("missing", "does not exist");
  const isHttp = /^https?:\/\//.test(url);
  const names = isHttp ? ["username", "password"] : [".dockerconfigjson"];
  const missing = names.find((name) => entryText(secret, name) === undefined);
  if (missing !== undefined) return problem("invalid", `has no entry ${JSON.stringify(missing)}`);
  // An entry that was created from a file often ends with a line break.
  const text = names.map((name) => entryText(secret, name)?.trim()).join(":");
  return isHttp
    ? { authorization: new Sensitive(`Basic ${Buffer.from(text).toString("base64")}`) }
    : { pullSecret: new Sensitive(text) };
}
