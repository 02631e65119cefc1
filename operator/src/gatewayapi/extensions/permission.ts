// Checks whether the MeshConfig of a class lets a TrafficExtension's namespace run Lua, wasm or dynamic modules.
import type {
  DynamicModuleConfig,
  TrafficExtension,
  TrafficExtensionSpec,
} from "@gatewright/crd-types/extensions/v1alpha1";
import type { Problem } from "../problem.ts";
import type { ExtensionPolicy } from "./workloads.ts";

const notAllowed = (field: string, message: string): Problem => ({ reason: "NotAllowed", field, message });

const allowsNamespaceName = (patterns: readonly string[], namespace: string): boolean =>
  patterns.includes("*") || patterns.includes(namespace);

export const outsideRootProblem = (root: string): Problem =>
  notAllowed("spec.dynamicModule", `TrafficExtension with dynamic_module must be created in root namespace "${root}"`);

export function permissionProblems(
  { metadata: { namespace = "" }, spec }: TrafficExtension,
  policy: ExtensionPolicy,
): readonly Problem[] {
  if (spec.dynamicModule !== undefined) return [...modulePermissionProblems(spec.dynamicModule, namespace, policy)];
  const kind = spec.lua === undefined ? "wasm" : "lua";
  if (
    namespace === policy.rootNamespace ||
    allowsNamespaceName(policy.trafficExtensions?.[`${kind}Namespaces`] ?? [], namespace)
  )
    return [];
  return [
    notAllowed(
      `spec.${kind}`,
      `namespace ${namespace} is neither the root namespace ${policy.rootNamespace} nor in spec.trafficExtensions.${kind}Namespaces of the MeshConfig of ${policy.className}`,
    ),
  ];
}

function* modulePermissionProblems(
  { name }: DynamicModuleConfig,
  namespace: string,
  policy: ExtensionPolicy,
): Generator<Problem> {
  const { rootNamespace, className, modules } = policy;
  if (name === undefined && namespace !== rootNamespace) {
    const { message } = outsideRootProblem(rootNamespace);
    // Suggest a change of `rootNamespace` only for istio-system: no other namespace is as trusted as ours.
    const remedy = `; to keep Istio's root namespace, set spec.rootNamespace: ${namespace} in the MeshConfig of ${className}`;
    const advice = "; create it there and choose Gateways by spec.selector, or name a module of modules.registered";
    yield notAllowed("spec.dynamicModule", namespace === "istio-system" ? message + remedy : message + advice);
  }
  if (modules?.enabled !== true)
    yield notAllowed(
      "spec.dynamicModule",
      `dynamic modules are off; set spec.modules.enabled in the MeshConfig of ${className}`,
    );
  const { namespaces = ["*"] } = modules?.registered?.find((module) => module.name === name) ?? {};
  if (namespace !== rootNamespace && !allowsNamespaceName(namespaces, namespace))
    yield notAllowed(
      "spec.dynamicModule.name",
      `the MeshConfig of ${className} does not allow module ${name} in namespace ${namespace}`,
    );
}

/** The first field of a wasm plugin that only the root namespace may use. */
export function privilegedFieldProblem({ wasm, backendRefs = [] }: TrafficExtensionSpec): Problem | undefined {
  if (wasm === undefined) return undefined;
  if (/^file:/i.test(wasm.url)) return notAllowed("spec.wasm.url", "only the root namespace may read files");
  if (wasm.vmConfig?.env?.some(({ valueFrom }) => valueFrom === "HOST"))
    return notAllowed("spec.wasm.vmConfig.env", "only the root namespace may read Envoy's environment");
  return backendRefs.length === 0
    ? undefined
    : notAllowed("spec.backendRefs", "only the root namespace may let wasm make calls");
}
