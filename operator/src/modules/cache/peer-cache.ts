import { join } from "node:path";
import { downloadToFile } from "../download.ts";
import { expectOk, type HttpResponse, readLimitedBody } from "../http/index.ts";
import type { FileKind } from "../types.ts";
import { type CachedModule, type ModuleCache, parseCacheRecord } from "./module-cache.ts";

/** Gets an entry of another replica's cache: its record, or the module itself. */
export type PeerCache = (key: string, part: "record" | "file", signal: AbortSignal) => Promise<HttpResponse>;

type PeerRequest = {
  readonly key: string;
  readonly kind: FileKind;
  readonly maxBytes: number;
  readonly signal: AbortSignal;
};

const downloadDescription = "the module of another replica";
const maxRecordBytes = 64 * 1024;

/** Copies a module from another operator replica's cache. Undefined if that lacks it or does not respond. */
export async function copyFromPeer(
  peer: PeerCache,
  cache: ModuleCache,
  { key, kind, maxBytes, signal }: PeerRequest,
): Promise<CachedModule | undefined> {
  try {
    const text = await readLimitedBody(
      await expectOk(await peer(key, "record", signal), downloadDescription),
      maxRecordBytes,
      downloadDescription,
    );
    const record = parseCacheRecord(text.toString());
    if (record === undefined) return undefined;
    return await cache.inWorkFolder(async (folder) => {
      const path = join(folder, "module");
      const sha256 = await downloadToFile(await expectOk(await peer(key, "file", signal), downloadDescription), {
        path,
        maxBytes,
        what: downloadDescription,
      });
      return sha256 === record.sha256 ? cache.keep({ ...record, path, kind, aliases: [key] }) : undefined;
    });
  } catch {
    return undefined;
  }
}
