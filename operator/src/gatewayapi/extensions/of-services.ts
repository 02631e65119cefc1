// The TrafficExtensions of a Service that opt in to running at Gateways.
//
// They run at the start of the stage `last`, for requests that the backend's last filter has marked. In the stage of
// their own phase, a team's code would see requests before the Gateway's authentication and before the route is final.
// As a result, an `AUTHN` extension cannot prepare credentials for the Service's filters here. If routes carried the
// extensions, each edit would reload a module. The cluster's name cannot select them, since a cluster for sessions has
// several Services. They must opt in, so that an upgrade does not run stored code in new places. The price is one test
// of filter state for each extension, on every request of the listener.
import type { TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { type BackendGuard, type BackendReader, parseBackendKey } from "../backends/index.ts";
import { targetedServices } from "../refs/index.ts";
import type { ClassView } from "../views.ts";
import { hasGuardPhase } from "./phase.ts";

type ServiceExtension = {
  /** The key of the TrafficExtension. */
  readonly key: string;
  readonly isGuard: boolean;
  /** Set if the extension itself sets `atGateways`. Otherwise it runs only at Gateways whose class sets it. */
  readonly isStated: boolean;
  /** The ports of the Service that it matches. */
  readonly ports: readonly { readonly port: number; readonly name: string }[];
};

export type ServiceExtensions = {
  /** The keys of all TrafficExtensions that target a Service, by the Service's key. */
  readonly targeting: Table<ReadonlySet<string>>;
  /** The extensions that opt in to running at Gateways, by the Service's key. Never empty. */
  readonly atGateways: Table<readonly ServiceExtension[]>;
};

export const isNetworkExtension = ({ wasm, dynamicModule }: TrafficExtensionSpec): boolean =>
  (wasm ?? dynamicModule)?.type === "NETWORK";

/**
 * Whether `match` selects this port. For a Service both modes match, since one proxy acts as both client and server.
 */
export const matchesPort = ({ match = [] }: TrafficExtensionSpec, port: number, isOfService = true): boolean =>
  match.length === 0 ||
  match.some(
    ({ mode, ports = [] }) =>
      (isOfService || mode !== "SERVER") && (ports.length === 0 || ports.some(({ number }) => number === port)),
  );

export function createServiceExtensions(
  graph: Graph,
  { objects }: Store,
  classes: Table<ClassView>,
): ServiceExtensions {
  const targeting = graph.index("extensionsOfServices", objects.TrafficExtension, targetedServices);
  const byDefault = graph.index("classesWithServiceExtensions", classes, ({ mesh }) =>
    mesh?.spec?.trafficExtensions?.atGateways ? ["any"] : [],
  );
  const atGateways = graph.map("extensionsAtGateways", {
    from: targeting,
    compute: (keys, service): readonly ServiceExtension[] | undefined => {
      const extensions = [...keys].toSorted().flatMap((key) => {
        const spec = objects.TrafficExtension.get(key)?.spec;
        if (spec === undefined || isNetworkExtension(spec) || !(spec.atGateways ?? byDefault.get("any"))) return [];
        const ports = (objects.Service.get(service)?.spec?.ports ?? [])
          .filter(({ port, protocol = "TCP" }) => protocol === "TCP" && matchesPort(spec, port))
          .map(({ port, name = "" }) => ({ port, name }));
        return { key, isGuard: hasGuardPhase(spec), isStated: spec.atGateways === true, ports };
      });
      return extensions.length > 0 ? extensions : undefined;
    },
  });
  return { targeting, atGateways };
}

/**
 * Adds the extensions that are guards to the `guards` of backends, so that no mirror or other backend bypasses them.
 */
export const withExtensionGuards = (
  graph: Graph,
  guards: Table<readonly BackendGuard[]>,
  { atGateways }: ServiceExtensions,
): Table<readonly BackendGuard[]> =>
  graph.join<readonly BackendGuard[]>("allBackendGuards", {
    keysOf: [guards, atGateways],
    compute: (backend) => {
      const ofExtensions = (atGateways.get(backend) ?? [])
        .filter((each) => each.isGuard)
        .flatMap(({ key, ports }) =>
          ports.map(({ name }) => ({ filter: key, kind: "TrafficExtension", port: name }) as const),
        );
      return ofExtensions.length === 0 ? guards.get(backend) : [...(guards.get(backend) ?? []), ...ofExtensions];
    },
  });

/** Extends a reader so that each port of a Service comes with its `extensions`. */
export const withServiceExtensions =
  (read: BackendReader, { atGateways }: ServiceExtensions): BackendReader =>
  (backendKey) => {
    const view = read(backendKey);
    const { kind, key, port } = parseBackendKey(backendKey);
    if (view.kind === "invalid" || kind !== "Service") return view;
    const extensions = (atGateways.get(key) ?? []).filter(({ ports }) => ports.some((each) => each.port === port));
    return extensions.length === 0 ? view : { ...view, extensions: extensions.map((each) => each.key) };
  };
