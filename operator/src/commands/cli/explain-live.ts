import { connectToDashboard } from "../../inspect/dashboard/kubernetes/index.ts";
import type { Explanation } from "../../inspect/explain/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { Explainer, ExplainSourceOptions } from "./explainers.ts";
import type { Io } from "./io.ts";
import { productVersion } from "./version.ts";

/** For `explain --live`: asks the operator. `lost` in an explanation lists the routes that do not get the request. */
export async function explainLive(options: ExplainSourceOptions, io: Io): Promise<Explainer> {
  const client = await connectToDashboard({
    ...options,
    namespace: options.operatorNamespace,
    env: io.env,
    logger: silentLogger,
  });
  const envoys = await client.envoys().catch((error: unknown) => {
    client.close();
    throw error;
  });

  function addEnvoySyncNotes(explanation: Explanation, isMesh: boolean): Explanation {
    const gateways =
      explanation.kind === "request" ? [explanation.gateway] : explanation.served.map(({ gateway }) => gateway);
    const relevant = envoys.filter(({ object }) =>
      isMesh ? object.kind === "Nodes" : gateways.includes(`${object.namespace}/${object.name}`),
    );
    // The operator's explanation already leaves out objects that an Envoy has rejected. So it can be wrong only for
    // Envoys that have an outdated configuration, or that rejected a resource which the operator could not trace to an
    // object.
    const stale = relevant.filter(
      ({ state, rejected }) => state === "behind" || state === "disconnected" || rejected.some(({ object }) => !object),
    );
    const notes = new Set([
      ...explanation.notes,
      ...relevant.flatMap(({ rejected }) =>
        rejected.map(({ what, message }) => `Envoy rejected ${what}${message && `: ${message}`}`),
      ),
      ...stale.map(
        ({ name }) =>
          `${name === "" ? "No Envoy is connected; a running Envoy" : `Envoy ${name} is not up to date, and`} may serve an older configuration.`,
      ),
    ]);
    const isUncertain = stale.length > 0 && explanation.certainty !== "unknown";
    return {
      ...explanation,
      notes: [...notes],
      ...(isUncertain && { certainty: "depends", on: [...explanation.on, "assumption"] }),
    };
  }

  return {
    ask: async (question, maxLost) => {
      const explanation = addEnvoySyncNotes(await client.explain(question), "fromNamespace" in question);
      if (explanation.kind === "object") return explanation;
      const lost = explanation.lost.slice(0, maxLost);
      const limit =
        maxLost === Infinity && explanation.moreLost > 0
          ? [`The operator lists at most ${lost.length} of the routes that do not get the request.`]
          : [];
      return {
        ...explanation,
        lost,
        moreLost: explanation.moreLost + explanation.lost.length - lost.length,
        notes: [...explanation.notes, ...limit],
      };
    },
    ports: [],
    notes: () => [
      `Answered by the operator with the permissions of ${client.user}.`,
      ...(client.version === productVersion()
        ? []
        : [
            `The operator has version ${client.version} and this command ${productVersion()}, so answers without --live may differ.`,
          ]),
    ],
    close: async () => client.close(),
  };
}
