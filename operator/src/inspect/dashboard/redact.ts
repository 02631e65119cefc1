// Hides from a dashboard viewer what their RBAC rights do not let them read.
import { storedKinds } from "../../core/store/index.ts";
import type { DashboardItem, EnvoyItem, FilterUse, ListenerItem, ObjectName, RequestItem, RouteItem } from "./items.ts";
import { parseObjectName, toObjectName } from "./model/names.ts";
import type { MayRead } from "./viewer.ts";
import { parseBackendName } from "../../gatewayapi/index.ts";

/** Undefined if the viewer may not see the item. Otherwise removes the names of others' unreadable objects. */
export function redact(item: DashboardItem, mayRead: MayRead): DashboardItem | undefined {
  const { kind, namespace } = (item.type === "request" ? item.owner : undefined) ?? item.object;
  if (!mayRead(kind === "Nodes" ? "Gateway" : kind, namespace)) return undefined;
  const mayName = (other: ObjectName) => other.namespace === namespace || mayRead(other.kind, other.namespace);
  switch (item.type) {
    case "listener":
      return redactListener(item, mayName);
    case "route":
      return redactRoute(item, mayName);
    case "certificate":
      return mayName(toObjectName("Secret", item.secret)) ? item : { ...item, secret: "" };
    case "problem":
      return {
        ...item,
        message: redactText(item.message, mayName),
        ...(item.hint !== undefined && { hint: redactText(item.hint, mayName) }),
      };
    case "envoy":
      return redactEnvoy(item, mayRead);
    case "request":
      return redactRequest(item, mayName);
    case "gateway": {
      const costs = item.costs?.filter((cost) => mayRead("HTTPRoute", cost.namespace));
      return costs && costs.length !== item.costs?.length ? { ...item, costs } : item;
    }
    case "backend":
    case "traffic":
      return item;
  }
}

type MayName = (object: ObjectName) => boolean;

function redactListener(listener: ListenerItem, mayName: MayName): ListenerItem {
  const { gateway, filters } = listener;
  const isVisible = gateway === "" || mayName(toObjectName("Gateway", gateway));
  if (isVisible && (filters ?? []).every(mayName)) return listener;
  return { ...listener, gateway: isVisible ? gateway : "", ...(filters && { filters: filters.filter(mayName) }) };
}

const mayNameFilter = ({ object }: FilterUse, mayName: MayName): boolean => object === undefined || mayName(object);

const redactFilters = (filters: readonly FilterUse[], mayName: MayName): readonly FilterUse[] =>
  filters.map((filter) => (mayNameFilter(filter, mayName) ? filter : { name: "", role: filter.role }));

function mayNameBackend(id: string, mayName: MayName): boolean {
  const { kind, key } = parseBackendName(id);
  return mayName(toObjectName(kind, key));
}

function redactRequest(request: RequestItem, mayName: MayName): RequestItem {
  const { object, backend, refusedBy } = request;
  return {
    ...request,
    ...(!mayName(object) && { object: toObjectName("Gateway", "") }),
    ...(backend !== undefined && !mayNameBackend(backend, mayName) && { backend: "", endpoint: "" }),
    ...(refusedBy && { refusedBy: redactFilters(refusedBy, mayName) }),
  };
}

function redactRoute(route: RouteItem, mayName: MayName): RouteItem {
  const mayNameParent = ({ listener }: { readonly listener: string }) => mayName(parseObjectName(listener));
  const isNameable = ({ id }: { readonly id: string }) => mayNameBackend(id, mayName);
  const { attachments, rules } = route;
  const isVisible =
    attachments.every(mayNameParent) &&
    rules.every(({ backends, causes }) => backends.every(isNameable) && causes === undefined) &&
    [...attachments, ...rules].every(({ filters = [] }) => filters.every((filter) => mayNameFilter(filter, mayName)));
  if (isVisible) return route;
  return {
    ...route,
    attachments: attachments.map((each) => ({
      ...each,
      ...(!mayNameParent(each) && { listener: "" }),
      ...(each.filters && { filters: redactFilters(each.filters, mayName) }),
    })),
    rules: rules.map((rule) => ({
      ...rule,
      ...(rule.filters && { filters: redactFilters(rule.filters, mayName) }),
      ...(rule.causes && { causes: rule.causes.map((cause) => redactText(cause, mayName)) }),
      backends: rule.backends.map((each) => (isNameable(each) ? each : { ...each, id: "" })),
    })),
  };
}

/**
 * Hides the details of each rejection whose object the viewer may not read. A rejected resource without an object may
 * contain routes of any namespace, so seeing it needs the right to list HTTPRoutes in all.
 */
const redactEnvoy = (envoy: EnvoyItem, mayRead: MayRead): EnvoyItem => ({
  ...envoy,
  rejected: envoy.rejected.map((rejection) => {
    const { kind, namespace } = rejection.object ?? { kind: "HTTPRoute", namespace: "" };
    return mayRead(kind, namespace) ? rejection : { what: "an object of another namespace", message: "" };
  }),
});

const kinds = Object.keys(storedKinds).join("|");
const mention = new RegExp(
  String.raw`(?:listener \S+ of )?\b(${kinds}) ([a-z0-9-]+)/([a-z0-9.-]*[a-z0-9])(?: spec[\w.[\]]*)?`,
  "g",
);

export const redactText = (text: string, mayName: MayName): string =>
  text.replace(mention, (whole, kind: string, namespace: string, name: string) =>
    mayName({ kind, namespace, name }) ? whole : `${/^[EH]/.test(kind) ? "an" : "a"} ${kind} of another namespace`,
  );
