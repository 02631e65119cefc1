// Objects that configure modules, for tests and benchmarks.
import { bareManifest, manifest } from "./manifest.ts";

const namespace = "gatewright-system";

/** A GatewayClass whose MeshConfig enables modules. */
export const classWithModules = (modules: object) => [
  manifest("MeshConfig", { name: "mesh", namespace }, { spec: { modules: { enabled: true, ...modules } } }),
  bareManifest("GatewayClass", "gatewright", {
    controllerName: "gatewright.dev/gateway-controller",
    parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "mesh", namespace },
  }),
];

export const pullSecret = (dockerConfig: string) =>
  manifest(
    "Secret",
    { name: "pull", namespace },
    {
      type: "kubernetes.io/dockerconfigjson",
      data: { ".dockerconfigjson": Buffer.from(dockerConfig).toString("base64") },
    },
  );

/** Applies to all Gateways. */
export const moduleExtension = (module: object, name = "hello") =>
  manifest(
    "TrafficExtension",
    { name, namespace },
    { spec: { dynamicModule: { filterName: "hello", imagePullSecret: "pull", ...module } } },
  );
