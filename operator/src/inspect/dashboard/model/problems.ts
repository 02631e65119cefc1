import { checkRunning, type ServedFiles } from "../../check/index.ts";
import { createDanglingReferences } from "../../overview/index.ts";
import type { Reconciler } from "../../../serve/reconcile/index.ts";
import { watchChanges } from "../../../core/store/index.ts";
import type { ProblemItem } from "../items.ts";
import { opaqueId } from "./names.ts";

/**
 * Returns a function that lists the current problems. Call `trackProblems` before the reconciler's first round, so that
 * it sees all objects.
 */
export function trackProblems(
  { translation, store, xds, onRound }: Reconciler,
  controllerName: string,
  files: ServedFiles | undefined,
): () => readonly ProblemItem[] {
  const dangling = createDanglingReferences(controllerName, () => undefined);
  const takeChanges = watchChanges(store);
  onRound(() => dangling.apply(takeChanges()));
  // Problems of EndpointSlices are shown only for files. In a cluster, a controller writes the slices, and it is normal
  // that those of a Service without pods lack its ports.
  const danglingProblems = () =>
    dangling.problems().filter(({ object }) => files || !object?.startsWith("EndpointSlice "));
  return () =>
    checkRunning({ ...translation, store, xds }, danglingProblems(), files).map(
      ({ kind, namespace, name, severity, field, message, hint, file, line }) => ({
        type: "problem",
        id: opaqueId(file, line, kind, namespace, name, field, message),
        object: { kind, namespace, name },
        severity,
        field,
        message,
        ...(hint !== undefined && { hint }),
        ...(file !== "" && { place: `${file}:${line}` }),
      }),
    );
}
