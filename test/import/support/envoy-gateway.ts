import type { EnvoyGatewayOptions } from "../../../operator/src/migrate/import/envoy-gateway/conversion.ts";
import {
  type ImportedGateways,
  importEnvoyGateway,
} from "../../../operator/src/migrate/import/envoy-gateway/import.ts";
import { toSourceObject } from "../../../operator/src/migrate/import/input/objects.ts";
import { parseDecisions } from "../../../operator/src/migrate/import/report/decisions.ts";
import { fieldOf, fieldsOf, listOf } from "../../../operator/src/core/lib/index.ts";
import { parseDocuments } from "../../support/golden.ts";

export const settings = { controllerName: "gatewright.dev/gateway-controller", rootNamespace: "gatewright-system" };

/** Imports documents. One of them may be a list of `decisions`. */
export function importDocuments(
  documents: readonly unknown[],
  isInPlace = false,
  channel: EnvoyGatewayOptions["channel"] = "experimental",
): ImportedGateways & { readonly manifests: readonly unknown[] } {
  const decisions = parseDecisions("", documents.flatMap((each) => listOf(fieldOf(each, "decisions"))).join("\n"));
  const objects = documents.map((each) => toSourceObject(fieldsOf(each)));
  const imported = importEnvoyGateway(objects, { ...settings, className: undefined, isInPlace, channel, decisions });
  const manifests = [...imported.files].flatMap(([name, text]) => (name.endsWith(".yaml") ? parseDocuments(text) : []));
  return { ...imported, manifests };
}
