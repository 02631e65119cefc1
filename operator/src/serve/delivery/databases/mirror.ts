// Server and client for the download of GeoIP databases by agents (Envoy's sidecars). An agent asks the operator for
// `/databases/CLUSTER/KIND/offer`. If that names a newer database, it fetches the same path with the hash in place of
// `offer`.
import { chmod } from "node:fs/promises";
import { gatewayOf } from "../../../core/ir/index.ts";
import { type DatabaseKind, databaseKinds } from "../../../core/envoy-facts/index.ts";
import { fieldsOf, parseJson, textOf } from "../../../core/lib/index.ts";
import {
  downloadToFile,
  expectOk,
  maxDatabaseBytes,
  readLimitedBody,
  type RunningDatabaseStore,
} from "../../../modules/index.ts";
import type { Authorization, AuthorizeRequest, GrpcPeer } from "../../ads/index.ts";
import { getFromMirror, type OperatorAccess } from "../mirror-client.ts";
import type { DatabaseSupply } from "./local-databases.ts";

export type MirrorAccess = {
  readonly authorize?: (request: AuthorizeRequest) => Authorization;
  readonly isReplica?: (subjectAltName: string | undefined) => boolean;
};

/** The file for a GET request. An agent may get the databases of its GatewayClass, and a replica the whole cache. */
export async function findDatabaseFile(
  path: string,
  peer: GrpcPeer,
  store: RunningDatabaseStore,
  { authorize = ({ nodeCluster }) => ({ kind: "proxy", key: nodeCluster }), isReplica }: MirrorAccess,
): Promise<string | undefined> {
  const [, key, part] = /^\/cache\/([a-f0-9]{64})\/(record|file)$/.exec(path) ?? [];
  if (key !== undefined && isReplica?.(peer.certificate?.subjectaltname)) {
    const cached = await store.cache.find(key);
    return cached && (part === "file" ? cached.path : store.cache.recordPath(key));
  }
  const [, nodeCluster, name, offerOrHash] = /^\/databases\/(.+)\/(\w+)\/(\w+)$/.exec(path) ?? [];
  const kind = databaseKinds.find((each) => each === name);
  if (nodeCluster === undefined || kind === undefined) return undefined;
  const authorization = authorize({ nodeId: "", nodeCluster, peer });
  const database = authorization.kind === "proxy" ? store.find(gatewayOf(authorization.key), kind) : undefined;
  if (offerOrHash === "offer") return database?.offerPath;
  return offerOrHash === database?.sha256 ? database?.path : undefined;
}

const downloadDescription = "the operator's database";

/** Gets databases from the operator over HTTP. `nodeCluster` gives the `node.cluster` of the agent's Envoy. */
export function createMirrorDatabaseSupply(access: () => OperatorAccess, nodeCluster: () => string): DatabaseSupply {
  const get = (kind: DatabaseKind, part: string, signal: AbortSignal) =>
    getFromMirror(access(), `/databases/${nodeCluster()}/${kind}/${part}`, signal);
  return {
    offer: async (kind, signal) => {
      const response = await get(kind, "offer", signal);
      if (response.status === 404) return void response.body.resume();
      const body = await readLimitedBody(await expectOk(response, downloadDescription), 1024, downloadDescription);
      const { sha256, fetchedAtMs } = fieldsOf(parseJson(body.toString()));
      return { sha256: textOf(sha256), fetchedAtMs: Number(fetchedAtMs) };
    },
    save: async (kind, { sha256 }, path, signal) => {
      const response = await expectOk(await get(kind, sha256, signal), downloadDescription);
      if ((await downloadToFile(response, { path, maxBytes: maxDatabaseBytes, what: downloadDescription })) !== sha256)
        throw new Error(`${downloadDescription} does not have the sha256 ${sha256}`);
      // Envoy may run as another user.
      await chmod(path, 0o644);
    },
  };
}
