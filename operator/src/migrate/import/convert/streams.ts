// Converts the TCP and UDP services of ingress-nginx to listeners with TCPRoutes and UDPRoutes:
// https://kubernetes.github.io/ingress-nginx/user-guide/exposing-tcp-udp-services/
import type { Listener, ParentReference } from "@gatewright/crd-types/gateway/v1";
import { dataOf, namespacedName } from "../input/objects.ts";
import { isConfigEnabled, type NginxController } from "../nginx/controller.ts";
import { isPort } from "../nginx/ingress.ts";
import { resolvePort } from "../nginx/servers.ts";
import { isValidNamespacedName, parseCount, parseNamespacedRef } from "../nginx/values.ts";
import { addServicePolicy } from "./backends.ts";
import { createManifest, joinObjectName, sourceAnnotation } from "./output.ts";
import type { NginxConversion } from "./scope.ts";

/** The entries of tcp-services and udp-services: `port: namespace/name:port[:PROXY[:PROXY]]`. */
export const parseStreamServices = (controller: NginxController) =>
  (["TCP", "UDP"] as const).flatMap((protocol) => {
    const source = controller.streams[protocol];
    return source === undefined
      ? []
      : [...dataOf(source)].map(([topic, value]) => {
          const [service = "", target = "", decodes, encodes] = value.trim().split(":");
          const backend = resolvePort(
            { ...parseNamespacedRef(service, ""), port: parseCount(target) ?? target },
            controller,
          );
          const port = parseCount(topic) ?? 0;
          const isValid =
            isPort(port) && port !== 80 && port !== 443 && isValidNamespacedName(backend) && isPort(backend.port);
          return {
            source,
            topic,
            protocol,
            port,
            backend,
            isValid,
            decodes: decodes === "PROXY",
            encodes: encodes === "PROXY",
          };
        });
  });

export function addStreamServices(
  conversion: NginxConversion,
  addListener: (name: string, listener: Omit<Listener, "name">) => ParentReference,
): void {
  const { controller, notes, output } = conversion;
  for (const { source, topic, protocol, port, backend, isValid, decodes, encodes } of parseStreamServices(controller)) {
    const subject = { source, topic };
    const { namespace, name } = backend;
    if (!isValid)
      notes.add(
        subject,
        "not served",
        "an entry must be port: namespace/service:port, with a port other than 80 and 443",
      );
    else if (typeof backend.port === "string")
      notes.confirm(
        subject,
        `left out, because the input has no Service ${namespacedName(backend)} with the port "${backend.port}"`,
      );
    else {
      const listener = `${protocol.toLowerCase()}-${port}`;
      const metadata = {
        name: joinObjectName(controller.className, listener),
        namespace,
        annotations: { [sourceAnnotation]: `ConfigMap ${namespacedName(source)}` },
      };
      const spec = {
        parentRefs: [addListener(listener, { port, protocol })],
        rules: [{ backendRefs: [{ name, port: backend.port }] }],
      };
      output.add(`${namespace}/_streams.yaml`, createManifest(`${protocol}Route`, metadata, spec));
      if (encodes) addServicePolicy(conversion, backend, { proxyProtocol: "V1" });
      if (protocol === "TCP" && decodes !== isConfigEnabled(controller, "use-proxy-protocol"))
        notes.confirm(
          subject,
          "use-proxy-protocol applies to all TCP ports of a Gateway: move this port to a Gateway of its own",
        );
      else notes.add(subject, "same", `a listener with a ${protocol}Route`);
    }
  }
}
