// Asks one running Envoy for its verdicts on many small configurations, which takes about a millisecond for each.
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { create, toBinary } from "@bufbuild/protobuf";
import { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { silentLogger } from "../../../operator/src/core/lib/index.ts";
import { type Init, typeUrl } from "../../../operator/src/core/proto/index.ts";
import { createAdsServer } from "../../../operator/src/serve/ads/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { startDataPlane } from "./control-plane.ts";

export type Judge = {
  /** Envoy's error for a cluster with these fields, or undefined if it accepts the cluster. Ask for one at a time. */
  readonly errorOf: (cluster: Init<typeof ClusterSchema>) => Promise<string | undefined>;
  readonly close: () => Promise<void>;
};

export async function startJudge(): Promise<Judge> {
  const folder = temporaryFolder("judge");
  const ads = createAdsServer({ logger: silentLogger });
  await ads.listen(`unix:${join(folder, "ads.sock")}`);
  const envoy = await startDataPlane(folder);
  let asked = 0;
  return {
    errorOf: (cluster) =>
      new Promise((resolve) => {
        const [name, version] = ["judged", String(++asked)];
        const stop = ads.onVerdict(({ kind, resources, message }) => {
          if (!resources.some((each) => each.version === version)) return;
          stop();
          resolve(kind === "refused" ? message : undefined);
        });
        const body = toBinary(ClusterSchema, create(ClusterSchema, { ...cluster, name }));
        const resource = { name, version, typeUrl: typeUrl(ClusterSchema), body };
        ads.publish("team-a/gw", [{ type: "cluster", name, resource }]);
      }),
    close: async () => {
      await envoy.kill();
      await ads.close(0);
      await rm(folder, { recursive: true });
    },
  };
}
