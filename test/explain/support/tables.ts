import assert from "node:assert/strict";
import { translateObjects } from "../../../operator/src/commands/cli/translation.ts";
import {
  explain,
  type ExplainOptions,
  type ObjectExplanation,
  parseQuestion,
  type QuestionOptions,
  type RequestExplanation,
  type TranslationTables,
} from "../../../operator/src/inspect/explain/index.ts";
import { silentLogger } from "../../../operator/src/core/lib/index.ts";
import { withDefaultClass } from "../../../operator/src/inspect/overview/index.ts";
import { loadText } from "../../../operator/src/cluster/source/index.ts";
import { bareManifest, manifestText } from "../../support/manifest.ts";

const settings = { controllerName: "gatewright.dev/gateway-controller", rootNamespace: "gatewright-system" };

/** Translates manifests, which must be valid. */
export async function tablesOf(manifests: string): Promise<TranslationTables> {
  const { changes, problems } = loadText("test.yaml", Buffer.from(manifests));
  assert.deepEqual(
    problems.filter(({ severity }) => severity === "error"),
    [],
  );
  const all = [withDefaultClass("gatewright", settings.controllerName).initial, ...changes];
  const { translation, store, xds, close } = await translateObjects(all, {
    settings,
    logger: silentLogger,
    bindAddress: "127.0.0.1",
  });
  await close();
  return { ...translation, store, xds };
}

function answerOf(tables: TranslationTables, line: string, options: QuestionOptions & ExplainOptions) {
  const question = parseQuestion(line, options);
  const answer = question.kind === "invalid" ? question : explain(tables, question, options);
  if (answer.kind === "invalid") throw new Error(answer.message);
  return answer;
}

export function ask(
  tables: TranslationTables,
  line: string,
  options: QuestionOptions & ExplainOptions = {},
): RequestExplanation {
  const answer = answerOf(tables, line, options);
  assert.ok(answer.kind === "request");
  return answer;
}

export function askAbout(tables: TranslationTables, line: string, options: ExplainOptions = {}): ObjectExplanation {
  const answer = answerOf(tables, line, options);
  assert.ok(answer.kind === "object");
  return answer;
}

const asDocument = (text: string): string => `\n---\n${text}\n---\n`;

/** `manifestText` as a document that `+` joins with others. The kind gives the apiVersion; `key` is `namespace/name`. */
export function manifest(kind: string, key: string, spec: object, metadata: object = {}): string {
  const [namespace = "", name = ""] = key.split("/");
  const apiVersion =
    {
      HTTPFilter: "config.aether.io/v1",
      MeshConfig: "config.aether.io/v1",
      ServicePolicy: "config.aether.io/v1",
      TrafficExtension: "extensions.istio.io/v1alpha1",
      Secret: "v1",
      Service: "v1",
    }[kind] ?? "gateway.networking.k8s.io/v1";
  return asDocument(
    manifestText(kind, name, { apiVersion, ...(kind === "Secret" ? spec : { spec }) }, { namespace, ...metadata }),
  );
}

/** A GatewayClass with a MeshConfig. */
export const classWith = (name: string, spec: object): string =>
  manifest("MeshConfig", `gatewright-system/${name}`, spec) +
  asDocument(
    JSON.stringify(
      bareManifest("GatewayClass", name, {
        controllerName: settings.controllerName,
        parametersRef: { group: "config.aether.io", kind: "MeshConfig", namespace: "gatewright-system", name },
      }),
    ),
  );
