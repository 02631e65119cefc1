// Describes the wasm plugin or dynamic module that the operator must download for a TrafficExtension.
import { hash } from "node:crypto";
import { acknowledgeAnnotation } from "@gatewright/crd-types/internal";
import type { DynamicModuleConfig, TrafficExtension, WasmConfig } from "@gatewright/crd-types/extensions/v1alpha1";
import { canonicalConfigJson, moduleConfigOf, type NativeCode, type WasmCode } from "../../core/ir/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { Sensitive } from "../../core/lib/index.ts";
import {
  filledSettings,
  hasAllValues,
  type ModuleRequest,
  type ModuleValues,
  type ReadyModule,
  toFilledFields,
  type WantedModule,
} from "../../modules/index.ts";
import { objectKey, storeKeyOf } from "../../core/store/index.ts";
import { objectVersionOf, type TranslationInputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import { entryText } from "../entry-text.ts";
import type { ExtensionPolicy } from "./workloads.ts";
import { moduleValuesOf } from "./values.ts";

/**
 * The settings of an extension's code. They are kept with the module, so that old code keeps its configuration until
 * new code has arrived.
 */
type CodeSettings = Omit<NativeCode, "file"> | Omit<WasmCode, "file">;

type ModuleInputs = Pick<TranslationInputs, "store" | "settings">;

type ModuleSourceSpec = {
  readonly request: Pick<ModuleRequest, "kind" | "url" | "sha256" | "revision" | "builtForEnvoy">;
  readonly settings: CodeSettings;
  readonly secret: { readonly namespace: string; readonly name: string | undefined; readonly field: string };
};

export function desiredModuleFor(
  object: TrafficExtension,
  policy: ExtensionPolicy,
  inputs: ModuleInputs,
): WantedModule | Problem {
  const { wasm, dynamicModule = {} } = object.spec;
  const source = wasm ? wasmSource(object, wasm, policy) : nativeSource(object, dynamicModule, policy, inputs);
  if ("reason" in source) return source;
  // A file needs no credentials, so it runs without the pull Secret.
  const pullSecret = isFileUrl(source.request.url) ? undefined : readPullSecret(source.secret, inputs);
  if (pullSecret !== undefined && "reason" in pullSecret) return pullSecret;
  const { type, failStrategy, imagePullPolicy: pullPolicy = "UNSPECIFIED_POLICY" } = wasm ?? dynamicModule;
  const values = moduleValuesOf(object, inputs.store);
  return {
    request: {
      ...source.request,
      use: type === "NETWORK" ? "network" : "http",
      failOpen: failStrategy === "FAIL_OPEN",
      requester: `TrafficExtension ${storeKeyOf(object)}`,
      ...(pullPolicy !== "UNSPECIFIED_POLICY" && { pullPolicy }),
      ...(pullSecret && { pullSecret }),
    },
    policy: policy.delivery,
    edition: [object.metadata.uid ?? "", objectVersionOf(object)].join(" "),
    ...(object.metadata.uid !== undefined && { uid: object.metadata.uid }),
    ...(object.spec.dynamicModule && { firstEnvoyMs: canaryDurationMsOf(object, policy) }),
    ...(policy.envoy && { envoy: policy.envoy }),
    settings: JSON.stringify({ ...source.settings, filled: values && toFilledFields(values) }),
    ...(values && { values }),
  };
}

export const skipCanaryAnnotation = "gatewright.dev/skip-first-envoy";
/** How long a new build runs on the canary Envoys alone. It exceeds the 30 s of Envoy's watchdog. */
const defaultCanaryMs = 45_000;

function canaryDurationMsOf({ metadata }: TrafficExtension, { modules }: ExtensionPolicy): number {
  if (metadata.annotations?.[skipCanaryAnnotation] === "true") return 0;
  return parseDurationMs(modules?.firstEnvoyDuration ?? "") ?? defaultCanaryMs;
}

export function extensionCodeOf(
  { settings, source, sha256, startsThreads }: ReadyModule,
  values?: ModuleValues,
): NativeCode | WasmCode | undefined {
  if (settings === undefined || source.kind !== "http" || !hasAllValues(settings, values)) return undefined;
  const parsed: CodeSettings = JSON.parse(filledSettings({ settings, ...(values && { values }) }));
  return {
    ...parsed,
    ...(startsThreads && { doNotClose: true }),
    file: { url: source.url, cluster: source.cluster, sha256 },
  };
}

function wasmSource(
  { metadata }: TrafficExtension,
  wasm: WasmConfig,
  { rootNamespace }: ExtensionPolicy,
): ModuleSourceSpec {
  const { namespace = "", generation, labels, annotations } = metadata;
  const { url, sha256 = "" } = wasm;
  const { HOST = [], INLINE = [] } = Object.groupBy(wasm.vmConfig?.env ?? [], ({ valueFrom = "INLINE" }) => valueFrom);
  // `revision` changes with each edit of the object. The resourceVersion would also change with each write of the
  // status. Acknowledging a warning must not cause new code to be fetched.
  const { [acknowledgeAnnotation]: _, ...otherAnnotations } = annotations ?? {};
  const revision = hash("sha256", canonicalConfigJson([generation, labels, annotations && otherAnnotations]));
  return {
    request: { kind: "wasm", url, ...(sha256 === "" ? { revision } : { sha256 }) },
    secret: { namespace, name: wasm.imagePullSecret, field: "spec.wasm.imagePullSecret" },
    settings: {
      kind: "wasm",
      rootId: wasm.pluginName ?? "",
      config: wasm.pluginConfigText ?? canonicalConfigJson(wasm.pluginConfig),
      failStrategy: wasm.failStrategy ?? "FAIL_CLOSE",
      env: Object.fromEntries(INLINE.map(({ name, value = "" }) => [name, value])),
      hostEnv: HOST.map(({ name }) => name),
      isPrivileged: namespace === rootNamespace,
    },
  };
}

function nativeSource(
  { metadata }: TrafficExtension,
  moduleConfig: DynamicModuleConfig,
  policy: ExtensionPolicy,
  { settings }: ModuleInputs,
): ModuleSourceSpec | Problem {
  const field = "spec.dynamicModule.name";
  const registered = policy.modules?.registered?.find(({ name }) => name === moduleConfig.name);
  if (moduleConfig.name !== undefined && registered === undefined)
    return {
      reason: "RefNotFound",
      field,
      message: `the MeshConfig of ${policy.className} registers no module ${moduleConfig.name}`,
    };
  const {
    url = "",
    sha256 = "",
    filterName = "",
    doNotClose = false,
    loadGlobally = false,
    imagePullSecret: name,
  } = registered ?? moduleConfig;
  const builtForEnvoy = registered ? registered.envoyVersion : metadata.annotations?.["io.envoyproxy.envoy.version"];
  return {
    request: { kind: "native", url, sha256, ...(builtForEnvoy !== undefined && { builtForEnvoy }) },
    secret: registered
      ? { namespace: settings.rootNamespace, name, field }
      : { namespace: metadata.namespace ?? "", name, field: "spec.dynamicModule.imagePullSecret" },
    settings: { kind: "native", filterName, config: moduleConfigOf(moduleConfig).text, doNotClose, loadGlobally },
  };
}

export const isFileUrl = (url: string): boolean => url.startsWith("file://");

function readPullSecret(
  { namespace, name, field }: ModuleSourceSpec["secret"],
  { store }: ModuleInputs,
): Sensitive | Problem | undefined {
  if (name === undefined) return undefined;
  const type = "kubernetes.io/dockerconfigjson";
  const key = objectKey(namespace, name);
  const secret = store.objects.Secret.get(key);
  const text = secret?.type === type ? entryText(secret, ".dockerconfigjson") : undefined;
  if (text !== undefined) return new Sensitive(text);
  return {
    reason: "RefNotFound",
    field,
    subject: { kind: "Secret", key, trouble: secret ? "invalid" : "missing" },
    message: `Secret ${key} ${secret ? `is not of type ${type}` : "does not exist"}`,
  };
}
