// Finds where a request of `explain` enters Envoy: a Gateway's port, or a Service's port that the mesh intercepts.
import { isIP } from "node:net";
import { type GatewayListener, listenersOfGateway } from "../../gatewayapi/index.ts";
import {
  capturedListenerKey,
  capturedRouteTableKey,
  consumerChainName,
  type Listener,
  listenerKey,
  namespaceOfConsumerChain,
} from "../../core/ir/index.ts";
import { fieldOf, listOf } from "../../core/lib/index.ts";
import { type ExplainContext, isVisible, type ObjectFieldRef, parseRef } from "./context.ts";
import type { RequestQuestion } from "./question.ts";
import { getStoredObject } from "../overview/index.ts";
import type { ParsedUrl } from "./target.ts";

export type EntryPoint = {
  /** The Gateway or Service. */
  readonly owner: ObjectFieldRef;
  readonly port: number;
  /** The listener on that port. Undefined if Envoy does not listen there. */
  readonly listener: Listener | undefined;
  /** The Gateway's listeners on that port, served or not. */
  readonly listeners: readonly GatewayListener[];
  readonly peer: string | undefined;
  /** In the mesh, the filter chain for the client's namespace, if that has consumer routes for the Service. */
  readonly chain?: string;
};

/** The Gateways that the request may reach. */
export function gatewayEntryPoints(
  context: ExplainContext,
  question: RequestQuestion,
  target: ParsedUrl,
): readonly EntryPoint[] {
  const transport = target.scheme === "udp" ? "udp" : "tcp";
  const keys = [...context.gateways.keys()].filter((key) => (question.gateway ?? key) === key).toSorted();
  const entries = keys.flatMap((key): readonly EntryPoint[] => {
    const all = listenersOfGateway(context.listenerGroups, key).filter(
      ({ protocol }) => (protocol === "UDP") === (transport === "udp"),
    );
    // The URL may have the port that Envoy has really bound, which can differ in standalone mode.
    const boundListener = all.find(
      (each) => context.ir.listeners.get(listenerKey(key, each.port, transport))?.bind.port === target.port,
    );
    const { port } = boundListener ?? target;
    const listeners = all.filter((each) => each.port === port);
    return listeners.length === 0
      ? []
      : [
          {
            owner: { kind: "Gateway", key },
            port,
            listener: context.ir.listeners.get(listenerKey(key, port, transport)),
            listeners,
            peer: question.from,
          },
        ];
  });
  if (entries.length < 2) return entries;
  const matchingByAddress = entries.filter(({ owner }) =>
    listOf(context.statuses.get(`Gateway ${owner.key}`)?.status["addresses"]).some(
      (address) => fieldOf(address, "value") === target.host,
    ),
  );
  return matchingByAddress.length > 0 ? matchingByAddress : entries;
}

/** Resolves the host as the DNS of a pod in `namespace` does. Undefined if it is no Service. */
export function serviceEntryPoint(
  context: ExplainContext,
  namespace: string,
  { host, port, scheme }: ParsedUrl,
  from: string | undefined,
): EntryPoint | undefined {
  const services = context.store.objects.Service;
  const [name, declared = namespace, domain = "svc"] = host.replace(/\.$/, "").split(".");
  const key = isIP(host)
    ? [...services.keys()].find((each) =>
        [services.get(each)?.spec?.clusterIP, ...(services.get(each)?.spec?.clusterIPs ?? [])].includes(host),
      )
    : domain === "svc" && `${declared}/${name}`;
  if (!key || services.get(key) === undefined || !isVisible(context, { kind: "Service", key })) return undefined;
  const listener = scheme === "udp" ? undefined : context.ir.listeners.get(capturedListenerKey({ service: key, port }));
  const isConsumer = listener?.captures?.consumers.includes(namespace) === true;
  const isCaptured = isConsumer || listener?.captures?.others !== undefined;
  return {
    owner: { kind: "Service", key },
    port,
    listener: isCaptured ? listener : undefined,
    listeners: [],
    peer: from,
    ...(isConsumer && { chain: consumerChainName(namespace) }),
  };
}

/** The key under which routes attach to a filter chain of a captured port. Undefined for Gateways. */
export const capturedTableOf = ({ captures, name, port }: Listener, chain: string): string | undefined =>
  captures && capturedRouteTableKey({ service: name.replace(/:\d+$/, ""), port }, namespaceOfConsumerChain(chain));

export function refOfListener({ store }: ExplainContext, { parent, name }: GatewayListener): ObjectFieldRef {
  const ref = parseRef(parent);
  const declared = listOf(fieldOf(fieldOf(getStoredObject(store, ref), "spec"), "listeners"));
  return { ...ref, field: `spec.listeners[${declared.findIndex((each) => fieldOf(each, "name") === name)}]` };
}
