// The databases that a class names, in which filters look up clients.
import { type GeoIPDatabase, type MeshConfig, MeshConfigReasonInvalid } from "@gatewright/crd-types/config/v1";
import {
  type DatabaseKind,
  databaseKinds,
  deepEqual,
  type Graph,
  parseDurationMs,
  Sensitive,
  type Table,
} from "../core/lib/index.ts";
import { objectKey, type Store } from "../core/store/index.ts";
import type { DatabaseOrder, DatabaseSource } from "../modules/index.ts";
import { entryText } from "./entry-text.ts";
import type { Problem } from "./problem.ts";
import type { ClassFilters, ClassView } from "./views.ts";

export const databaseField = (kind: DatabaseKind): string => `spec.geoIP.${kind}Database`;

export const databasesNamedBy = (mesh: MeshConfig | undefined): readonly (readonly [DatabaseKind, GeoIPDatabase])[] =>
  databaseKinds.flatMap((kind) => {
    const stated = mesh?.spec?.geoIP?.[`${kind}Database`];
    return stated ? [[kind, stated] as const] : [];
  });

const defaultRefreshMs = 24 * 3_600_000;
/** A timer cannot wait for much longer. */
const maxRefreshMs = 21 * defaultRefreshMs;

/** Undefined if it is out of range. */
function refreshMsOf({ refreshInterval }: GeoIPDatabase): number | undefined {
  const ms = refreshInterval === undefined ? defaultRefreshMs : (parseDurationMs(refreshInterval) ?? 0);
  return ms >= 1_000 && ms <= maxRefreshMs ? ms : undefined;
}

export const databaseProblems = (mesh: MeshConfig): readonly Problem[] =>
  databasesNamedBy(mesh)
    .filter(([, stated]) => refreshMsOf(stated) === undefined)
    .map(([kind, { refreshInterval }]) => ({
      reason: MeshConfigReasonInvalid,
      field: `${databaseField(kind)}.refreshInterval`,
      message: `${refreshInterval} is not a time from 1s to 504h; the default applies`,
    }));

/** What to fetch, by the name of the class. */
export function createDatabaseOrders(
  graph: Graph,
  store: Store,
  classes: Table<ClassView>,
  classFilters: Table<ClassFilters>,
): Table<readonly DatabaseOrder[]> {
  const users = graph.index("gatewaysWithDatabases", classFilters, ({ className, databases }) =>
    databases ? [className] : [],
  );
  return graph.derive<readonly DatabaseOrder[]>("databaseOrders", {
    keysOf: [classes],
    compute: (className) => {
      const mesh = classes.get(className)?.mesh;
      if (mesh?.spec?.geoIP === undefined) return undefined;
      const gateways = [...(users.get(className) ?? [])].toSorted();
      return databasesNamedBy(mesh).map(([kind, stated]) => ({
        className,
        kind,
        gateways,
        source: sourceOf(stated, mesh, store),
      }));
    },
    equal: deepEqual,
  });
}

function sourceOf(stated: GeoIPDatabase, { metadata, spec }: MeshConfig, { objects }: Store): DatabaseSource | string {
  const { url, sha256, credentialsSecret } = stated;
  const { fetch } = spec?.modules ?? {};
  const refreshMs = refreshMsOf(stated) ?? defaultRefreshMs;
  const source = { url, refreshMs, ...(sha256 !== undefined && { sha256 }), ...(fetch && { fetch }) };
  if (credentialsSecret === undefined) return source;
  const key = objectKey(metadata.namespace ?? "", credentialsSecret);
  const secret = objects.Secret.get(key);
  if (secret === undefined) return `Secret ${key} does not exist`;
  const isHttp = /^https?:\/\//.test(url);
  const names = isHttp ? ["username", "password"] : [".dockerconfigjson"];
  const missing = names.find((name) => entryText(secret, name) === undefined);
  if (missing !== undefined) return `Secret ${key} has no entry ${JSON.stringify(missing)}`;
  // An entry that was a file often ends with a line break.
  const text = names.map((name) => entryText(secret, name)?.trim()).join(":");
  return isHttp
    ? { ...source, authorization: new Sensitive(`Basic ${Buffer.from(text).toString("base64")}`) }
    : { ...source, pullSecret: new Sensitive(text) };
}
