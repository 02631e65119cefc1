import { connectToDashboard } from "../../inspect/dashboard/kubernetes/index.ts";
import type { Explanation } from "../../inspect/explain/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { Explainer, SourceOptions } from "./explainers.ts";
import type { Io } from "./io.ts";
import { productVersion } from "./version.ts";

/** For `explain --live`: asks the operator, which knows what Envoys have rejected and which modules have loaded. */
export async function explainLive(options: SourceOptions, io: Io): Promise<Explainer> {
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

  function withEnvoys(answer: Explanation, isMesh: boolean): Explanation {
    const gateways = answer.kind === "request" ? [answer.gateway] : answer.served.map(({ gateway }) => gateway);
    const own = envoys.filter(({ object }) =>
      isMesh ? object.kind === "Nodes" : gateways.includes(`${object.namespace}/${object.name}`),
    );
    // The operator's explanation already leaves out objects that an Envoy has rejected. So it can be wrong only for
    // Envoys that have an outdated configuration, or that rejected a resource which the operator could not trace to an
    // object.
    const stale = own.filter(
      ({ state, rejected }) => state === "behind" || state === "disconnected" || rejected.some(({ object }) => !object),
    );
    const notes = new Set([
      ...answer.notes,
      ...own.flatMap(({ rejected }) =>
        rejected.map(({ what, message }) => `Envoy rejected ${what}${message && `: ${message}`}`),
      ),
      ...stale.map(
        ({ name }) =>
          `${name === "" ? "No Envoy is connected; a running Envoy" : `Envoy ${name} is not up to date, and`} may serve an older configuration.`,
      ),
    ]);
    const isDoubtful = stale.length > 0 && answer.certainty !== "unknown";
    return {
      ...answer,
      notes: [...notes],
      ...(isDoubtful && { certainty: "depends", on: [...answer.on, "assumption"] }),
    };
  }

  return {
    ask: async (question, maxLost) => {
      const answer = withEnvoys(await client.explain(question), "fromNamespace" in question);
      if (answer.kind === "object") return answer;
      const lost = answer.lost.slice(0, maxLost);
      const limit =
        maxLost === Infinity && answer.moreLost > 0
          ? [`The operator lists at most ${lost.length} of the routes that do not get the request.`]
          : [];
      return {
        ...answer,
        lost,
        moreLost: answer.moreLost + answer.lost.length - lost.length,
        notes: [...answer.notes, ...limit],
      };
    },
    ports: [],
    notes: [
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
