// A Gateway, a route and a backend, in a namespace with the restricted level.
import type { Deployment } from "@gatewright/crd-types/apps/v1";
import type { Pod, Service } from "@gatewright/crd-types/core/v1";
import { send, type Target } from "../support/http-client.ts";
import { bareManifest, manifest } from "../support/manifest.ts";
import { apply, get, waitFor } from "./clients.ts";
import { busyboxImage } from "./images.ts";
import { configure, podsOf, restrictedNamespace, rollout, untilNoneTerminates } from "./installation.ts";

export const shop = "shop";
export const envoys = "deployment/edge-gatewright";
export const envoyPods = (): Promise<readonly Pod[]> => podsOf(shop, "gateway.networking.k8s.io/gateway-name=edge");

export const busyboxPod = (name: string, command: string) =>
  manifest(
    "Pod",
    { name, labels: { app: name } },
    {
      spec: {
        terminationGracePeriodSeconds: 1,
        automountServiceAccountToken: false,
        securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: "RuntimeDefault" } },
        containers: [
          {
            name,
            image: busyboxImage,
            command: command.split(" "),
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
          },
        ],
      },
    },
  );

export const httpRoute = (name: string, spec: object = {}) =>
  bareManifest("HTTPRoute", name, {
    parentRefs: [{ name: "edge" }],
    rules: [{ backendRefs: [{ name: "web", port: 80 }] }],
    ...spec,
  });

export const webService = (name: string) =>
  bareManifest("Service", name, { selector: { app: "web" }, ports: [{ name: "http", port: 80, targetPort: 8080 }] });

const gateway = bareManifest("Gateway", "edge", {
  gatewayClassName: "gatewright",
  listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
});

/** Waits until the Envoys of this MeshConfig serve the route, and returns their Service. */
export async function openShop(config: Parameters<typeof configure>[0] = {}): Promise<Target> {
  // The annotation tells when the operator has applied this configuration.
  const mark = Buffer.from(JSON.stringify(config)).toString("base64");
  await configure({ ...config, proxy: { drainSeconds: 15, ...config.proxy, podAnnotations: { config: mark } } });
  await apply(shop, restrictedNamespace(shop));
  const backend = busyboxPod("web", "httpd -f -p 8080 -h /www");
  // A pod needs the namespace's default account, which a controller creates.
  await waitFor("the shop", () => apply(shop, backend, webService("web"), gateway, httpRoute("web")));
  await waitFor("the Gateway's Deployment", async () => {
    const { spec } = await get<Deployment>(shop, envoys);
    return spec?.template.metadata?.annotations?.["config"] === mark;
  });
  await rollout(shop, envoys);
  await untilNoneTerminates(shop);
  const { spec } = await get<Service>(shop, "service/edge-gatewright");
  const target = { address: spec?.clusterIP ?? "", port: 80, host: "shop.example" };
  await waitFor("a request to get through", async () => (await send(target, "/")).body === "hello");
  return target;
}
