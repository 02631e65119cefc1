import type { ClientPolicy, MeshConfig } from "@gatewright/crd-types/config/v1";
import { type Gateway, GatewayReasonInvalidParameters } from "@gatewright/crd-types/gateway/v1";
import type { ProxyDeployment } from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { objectKey, storedKinds } from "../../core/store/index.ts";
import type { Inputs } from "../inputs.ts";
import { meshConfigProblem } from "../mesh-config.ts";
import { formatKind } from "../messages.ts";
import { describeProblem, type Problem, type Subject } from "../problem.ts";

/** The resolved `spec.infrastructure.parametersRef` of a Gateway. */
export type GatewayParameters =
  | { readonly kind: "valid"; readonly deployment: ProxyDeployment; readonly clients?: ClientPolicy }
  | { readonly kind: "invalid"; readonly problem: Problem };

/** The parameters of each Gateway that names some, by Gateway key. */
export function createParameters(
  graph: Graph,
  { store, settings }: Inputs,
  own: Table<Gateway>,
): Table<GatewayParameters> {
  const { MeshConfig } = store.objects;
  return graph.derive<GatewayParameters>("gatewayParameters", {
    keysOf: [own],
    compute: (key) => {
      const gateway = own.get(key);
      return gateway && resolveParameters(gateway, settings.rootNamespace, MeshConfig);
    },
    equal: deepEqual,
  });
}

const invalid = (message: string, subject?: Subject): GatewayParameters => ({
  kind: "invalid",
  problem: {
    reason: GatewayReasonInvalidParameters,
    field: "spec.infrastructure.parametersRef",
    ...(subject && { subject }),
    message,
  },
});

function resolveParameters(
  { metadata, spec }: Gateway,
  rootNamespace: string,
  meshConfigs: Table<MeshConfig>,
): GatewayParameters | undefined {
  const ref = spec.infrastructure?.parametersRef;
  if (ref === undefined) return undefined;
  const { group } = storedKinds.MeshConfig;
  if (ref.group !== group || ref.kind !== "MeshConfig")
    return invalid(`kind ${formatKind(ref)} is not supported; ${group}/MeshConfig is`);
  const key = objectKey(metadata.namespace ?? "", ref.name);
  const mesh = meshConfigs.get(key);
  if (mesh === undefined)
    return invalid(`MeshConfig ${key} does not exist`, { kind: "MeshConfig", key, trouble: "missing" });
  const problem = meshConfigProblem(mesh, rootNamespace);
  if (problem !== undefined)
    return invalid(`MeshConfig ${key}: ${describeProblem(problem)}`, { kind: "MeshConfig", key, trouble: "invalid" });
  const clients = mesh.spec?.clients;
  return { kind: "valid", deployment: deploymentOf(mesh), ...(clients && { clients }) };
}

/** A MeshConfig's settings for the deployment of proxies. */
export function deploymentOf(mesh: MeshConfig | undefined): ProxyDeployment {
  const { resources, ...rest } = mesh?.spec?.proxy ?? {};
  if (resources === undefined) return rest;
  const { requests, limits } = resources;
  return {
    ...rest,
    resources: { ...(requests && { requests: quantities(requests) }), ...(limits && { limits: quantities(limits) }) },
  };
}

/** A quantity may be written as a number: `cpu: 2`. */
const quantities = (amounts: Readonly<Record<string, string | number>>): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, String(amount)]));
