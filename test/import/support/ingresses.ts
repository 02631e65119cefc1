// Short forms of the objects that an import reads.
import { stringify } from "yaml";
import { manifest } from "../../support/manifest.ts";

export type TestIngress = {
  readonly name?: string;
  readonly host: string;
  /** `PATH TYPE SERVICE`, where the type is P (Prefix), E (Exact) or I (ImplementationSpecific). Default: `/ P web`. */
  readonly paths?: readonly string[];
  /** Without their prefix. */
  readonly annotations?: Readonly<Record<string, string>>;
  readonly tls?: boolean;
};

export type Installation = {
  /** The oldest first. */
  readonly ingresses: readonly TestIngress[];
  readonly config?: Readonly<Record<string, string>>;
  readonly others?: readonly object[];
};

export const namespace = "shop";
export const withSnippets = { "allow-snippet-annotations": "true", "annotations-risk-level": "Critical" };

export const pathsOf = ({ paths = ["/ P web"] }: TestIngress) =>
  paths.map((text) => {
    const [path = "", type = "", service = ""] = text.split(" ");
    return { path, type: { E: "Exact", I: "ImplementationSpecific" }[type] ?? "Prefix", service };
  });

export function ingress(stated: TestIngress, age = 0) {
  const { host, name = host.replace("*.", "").split(".")[0], annotations = {}, tls } = stated;
  const paths = pathsOf(stated).map(({ path, type, service: backend }) => ({
    path,
    pathType: type,
    backend: { service: { name: backend, port: { number: 80 } } },
  }));
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "Ingress",
    metadata: {
      name,
      namespace,
      creationTimestamp: new Date(Date.UTC(2024, 0, 1, 0, age)).toISOString(),
      annotations: Object.fromEntries(
        Object.entries(annotations).map(([key, value]) => [
          key.includes("/") ? key : `nginx.ingress.kubernetes.io/${key}`,
          value,
        ]),
      ),
    },
    spec: {
      ingressClassName: "nginx",
      ...(tls && { tls: [{ hosts: [host], secretName: "certificate" }] }),
      rules: [{ host, http: { paths } }],
    },
  };
}

export const service = (name: string, port = 80, at = namespace) =>
  manifest("Service", { name, namespace: at }, { spec: { ports: [{ name: "main", port }] } });
export const configMap = (name: string, data: object) =>
  manifest("ConfigMap", { name, namespace: "ingress-nginx" }, { data });
export const secret = (name: string, stringData: object) => manifest("Secret", { name, namespace }, { stringData });

export const deployment = (args: readonly string[], version = "1.15.1") =>
  manifest(
    "Deployment",
    { name: "controller", namespace: "ingress-nginx" },
    {
      spec: {
        replicas: 0,
        selector: { matchLabels: { app: "controller" } },
        template: {
          metadata: { labels: { app: "controller" } },
          spec: {
            containers: [
              {
                name: "controller",
                image: `example.com/controller:v${version}`,
                args: ["/nginx-ingress-controller", "--configmap=$(POD_NAMESPACE)/ingress-nginx-controller", ...args],
              },
            ],
          },
        },
      },
    },
  );

export const objectsOf = ({ ingresses, config = {}, others = [] }: Installation): readonly object[] => [
  ...ingresses.map(ingress),
  ...new Set(ingresses.flatMap(pathsOf).map((path) => path.service)).values().map((name) => service(name)),
  configMap("ingress-nginx-controller", config),
  ...others,
];

export const toYaml = (objects: readonly object[]): string =>
  objects.map((object) => stringify(object, { version: "1.1" })).join("---\n");
