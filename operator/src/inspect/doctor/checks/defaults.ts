import { defaultsAnnotation, latestDefaults } from "@gatewright/crd-types/internal";
import { fieldAt, removedFields } from "../../../core/lib/index.ts";
import { settingsOf } from "../class-settings.ts";
import type { Check } from "../cluster-facts.ts";
import { ok } from "../result.ts";

/** Says what the latest defaults would change for an older class. Keeping older defaults is not an error. */
export const checkDefaults: Check = async (cluster) => {
  const { classes = [] } = (await cluster.served()) ?? {};
  const older = classes.filter(({ metadata }) => metadata.annotations?.[defaultsAnnotation] !== latestDefaults);
  return await Promise.all(
    older.map(async (each) => {
      const [now, next] = [await settingsOf(each, cluster), await settingsOf(each, cluster, latestDefaults)];
      const added = removedFields(next, now).map(
        (path) => `${path.join(".")}: ${JSON.stringify(fieldAt(next, ...path))}`,
      );
      const effect = added.length === 0 ? "would change nothing" : `would add ${added.join(", ")}`;
      const { name } = each.metadata;
      return {
        ...ok(`GatewayClass ${name} does not have the defaults ${latestDefaults}, which ${effect}`),
        advice: `to get them, run kubectl annotate gatewayclass ${name} ${defaultsAnnotation}=${latestDefaults} --overwrite`,
      };
    }),
  );
};
