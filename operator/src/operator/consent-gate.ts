// Holds a starting replica while an upgrade needs the administrator's consent: docs/guides/upgrade.md#consent
// It comes before all other parts exist, so the replica can neither serve, lead nor write, and the replicas of the
// running release stay.
import { kinds } from "@gatewright/crd-types";
import {
  apiFailure,
  type ApiServer,
  ApiUnreachableError,
  isSuccess,
  resourcePath,
} from "../cluster/kubernetes/index.ts";
import { type Clock, fieldAt, fieldOf, listOf, retry, textOf } from "../core/lib/index.ts";
import { type ConsentInputs, describeFormerlyServed, findFormerlyServed } from "../stored/index.ts";
import { isNamespaceScoped } from "./namespaces.ts";
import type { OperatorOptions } from "./options.ts";

export type ConsentGateOptions = Pick<
  OperatorOptions,
  "controllerName" | "meshNamespace" | "watchNamespaces" | "watchNamespaceLabel" | "logger"
> & {
  readonly api: ApiServer;
  readonly namespace: string;
  /** Gets what the replica waits for. */
  readonly onWait: (doing: string, isForConsent: boolean) => void;
  readonly signal: AbortSignal;
  readonly clock?: Clock;
};

const consentRetryMs = 3_000;
/** An installer may bring the operator's role a moment after its pods. */
const readRetryMs = 1_000;

class UnreadError extends Error {
  override readonly name = "UnreadError";
}

/** Resolves once no consent is missing. A list that cannot be read gives none. Rejects if the signal aborts. */
export function waitForConsent(options: ConsentGateOptions): Promise<void> {
  const { controllerName, namespace, meshNamespace, logger, onWait, signal, clock } = options;
  const inputs = { controllerName, namespace, hasMesh: meshNamespace !== undefined, list: createLister(options) };
  let logged = "";

  function wait(doing: string, isForConsent: boolean) {
    if (doing !== logged) logger.warn({}, doing);
    logged = doing;
    onWait(doing, isForConsent);
    return { kind: "again", afterMs: isForConsent ? consentRetryMs : readRetryMs } as const;
  }

  return retry<void>(
    async () => {
      try {
        const waiting = (await findFormerlyServed(inputs)).filter(({ steps }) => steps.length > 0);
        if (waiting.length === 0) return { kind: "done", result: undefined };
        const causes = waiting.map(describeFormerlyServed).join("; ");
        const steps = waiting.flatMap((each) => each.steps).join("; ");
        return wait(
          `waiting for consent: ${causes}. See what changes with gatewright doctor. To consent: ${steps}`,
          true,
        );
      } catch (error) {
        if (!(error instanceof UnreadError) && !(error instanceof ApiUnreachableError)) throw error;
        return wait(`${error.message}; trying again`, false);
      }
    },
    { signal, clock },
  );
}

function createLister(options: ConsentGateOptions): ConsentInputs["list"] {
  const { api, namespace: own, watchNamespaces = [], watchNamespaceLabel: label } = options;

  async function listItems(kind: keyof typeof kinds, namespace?: string, labelSelector?: string) {
    const path = resourcePath({ ...kinds[kind], ...(namespace !== undefined && { namespace }) });
    const response = await api.request({ method: "GET", path, query: { labelSelector } });
    // The operator serves without XMeshes, and without a namespace, that it may not read.
    const isDispensable = kind === "XMesh" || (namespace ?? own) !== own;
    if (response.status === 404 || (response.status === 403 && isDispensable)) return [];
    if (!isSuccess(response)) throw new UnreadError(`${kind} cannot be read: ${apiFailure(response)}`);
    return listOf(fieldOf(response.body, "items"));
  }

  async function listWatchedGateways(): Promise<readonly unknown[]> {
    const labelled = label ? await listItems("Namespace", undefined, `${label.name}=${label.value}`) : [];
    const names = [own, ...watchNamespaces, ...labelled.map((each) => textOf(fieldAt(each, "metadata", "name")))];
    return (await Promise.all([...new Set(names)].map((each) => listItems("Gateway", each)))).flat();
  }

  return async (kind, scope) => {
    const items = await (kind === "Gateway" && isNamespaceScoped(options)
      ? listWatchedGateways()
      : listItems(kind, scope?.namespace, scope?.labelSelector));
    // The API server has validated them.
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion
    return items as never[];
  };
}
