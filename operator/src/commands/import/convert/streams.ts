// https://kubernetes.github.io/ingress-nginx/user-guide/exposing-tcp-udp-services/
import type { Listener, ParentReference } from "@gatewright/crd-types/gateway/v1";
import { dataOf, keyOf } from "../input/objects.ts";
import { type Controller, isOn } from "../nginx/controller.ts";
import { isPort } from "../nginx/ingress.ts";
import { resolvePort } from "../nginx/servers.ts";
import { isReference, parseCount, qualified } from "../nginx/values.ts";
import { addPolicy } from "./backends.ts";
import { manifest, nameOf, sourceAnnotation } from "./output.ts";
import type { Conversion } from "./scope.ts";

/** The entries of tcp-services and udp-services: `port: namespace/name:port[:PROXY[:PROXY]]`. */
export const streamsOf = (controller: Controller) =>
  (["TCP", "UDP"] as const).flatMap((protocol) => {
    const source = controller.streams[protocol];
    return source === undefined
      ? []
      : [...dataOf(source)].map(([topic, value]) => {
          const [service = "", target = "", decodes, encodes] = value.trim().split(":");
          const backend = resolvePort({ ...qualified(service, ""), port: parseCount(target) ?? target }, controller);
          const port = parseCount(topic) ?? 0;
          const isValid = isPort(port) && port !== 80 && port !== 443 && isReference(backend) && isPort(backend.port);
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

export function addStreams(
  conversion: Conversion,
  addListener: (name: string, listener: Omit<Listener, "name">) => ParentReference,
): void {
  const { controller, notes, output } = conversion;
  for (const { source, topic, protocol, port, backend, isValid, decodes, encodes } of streamsOf(controller)) {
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
        `left out, because the input has no Service ${keyOf(backend)} with the port "${backend.port}"`,
      );
    else {
      const listener = `${protocol.toLowerCase()}-${port}`;
      const metadata = {
        name: nameOf(controller.className, listener),
        namespace,
        annotations: { [sourceAnnotation]: `ConfigMap ${keyOf(source)}` },
      };
      const spec = {
        parentRefs: [addListener(listener, { port, protocol })],
        rules: [{ backendRefs: [{ name, port: backend.port }] }],
      };
      output.add(`${namespace}/_streams.yaml`, manifest(`${protocol}Route`, metadata, spec));
      if (encodes) addPolicy(conversion, backend, { proxyProtocol: "V1" });
      if (protocol === "TCP" && decodes !== isOn(controller, "use-proxy-protocol"))
        notes.confirm(
          subject,
          "use-proxy-protocol applies to all TCP ports of a Gateway: move this port to a Gateway of its own",
        );
      else notes.add(subject, "same", `a listener with a ${protocol}Route`);
    }
  }
}
