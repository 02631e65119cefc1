// Hides from a dashboard viewer what their RBAC rights do not let them read.
import { storedKinds } from "../../core/store/index.ts";
import type {
  CertificateItem,
  DashboardItem,
  EnvoyItem,
  FilterUse,
  ListenerItem,
  ObjectName,
  RequestItem,
  RouteItem,
} from "./items.ts";
import { parseObjectName, toObjectName } from "./model/names.ts";
import type { MayRead } from "./viewer.ts";
import { parseBackendName } from "../../gatewayapi/index.ts";

/**
 * Returns the item without the names of those objects in other namespaces that the viewer may not read. Returns
 * undefined if the viewer may not see the item at all.
 */
export function redact(item: DashboardItem, mayRead: MayRead): DashboardItem | undefined {
  const { kind, namespace } = (item.type === "request" ? item.owner : undefined) ?? item.object;
  if (!mayRead(kind === "Nodes" ? "Gateway" : kind, namespace)) return undefined;
  const maySeeName = (other: ObjectName) => other.namespace === namespace || mayRead(other.kind, other.namespace);
  switch (item.type) {
    case "listener":
      return redactListener(item, maySeeName);
    case "route":
      return redactRoute(item, maySeeName);
    case "certificate":
      return redactCertificate(item, maySeeName);
    case "problem":
      return {
        ...item,
        message: redactText(item.message, maySeeName),
        ...(item.hint !== undefined && { hint: redactText(item.hint, maySeeName) }),
      };
    case "envoy":
      return redactEnvoy(item, mayRead);
    case "request":
      return redactRequest(item, maySeeName);
    case "gateway": {
      const costs = item.costs?.filter((cost) => mayRead("HTTPRoute", cost.namespace));
      return costs && costs.length !== item.costs?.length ? { ...item, costs } : item;
    }
    case "backend":
    case "traffic":
      return item;
  }
}

type MaySeeName = (object: ObjectName) => boolean;

function redactListener(listener: ListenerItem, maySeeName: MaySeeName): ListenerItem {
  const { gateway, filters } = listener;
  const isVisible = gateway === "" || maySeeName(toObjectName("Gateway", gateway));
  if (isVisible && (filters ?? []).every(maySeeName)) return listener;
  return { ...listener, gateway: isVisible ? gateway : "", ...(filters && { filters: filters.filter(maySeeName) }) };
}

function redactCertificate(certificate: CertificateItem, maySeeName: MaySeeName): CertificateItem {
  const { content } = certificate;
  if (content.kind === "unusable")
    return { ...certificate, content: { ...content, message: redactText(content.message, maySeeName) } };
  return maySeeName(toObjectName("Secret", content.secret))
    ? certificate
    : { ...certificate, content: { ...content, secret: "" } };
}

const maySeeFilter = ({ object }: FilterUse, maySeeName: MaySeeName): boolean =>
  object === undefined || maySeeName(object);

const redactFilters = (filters: readonly FilterUse[], maySeeName: MaySeeName): readonly FilterUse[] =>
  filters.map((filter) => (maySeeFilter(filter, maySeeName) ? filter : { name: "", role: filter.role }));

function maySeeBackend(id: string, maySeeName: MaySeeName): boolean {
  const { kind, key } = parseBackendName(id);
  return maySeeName(toObjectName(kind, key));
}

function redactRequest(request: RequestItem, maySeeName: MaySeeName): RequestItem {
  const { object, backend, refusedBy } = request;
  return {
    ...request,
    ...(!maySeeName(object) && { object: toObjectName("Gateway", "") }),
    ...(backend !== undefined && !maySeeBackend(backend, maySeeName) && { backend: "", endpoint: "" }),
    ...(refusedBy && { refusedBy: redactFilters(refusedBy, maySeeName) }),
  };
}

function redactRoute(route: RouteItem, maySeeName: MaySeeName): RouteItem {
  const maySeeParent = ({ listener }: { readonly listener: string }) => maySeeName(parseObjectName(listener));
  const isBackendVisible = ({ id }: { readonly id: string }) => maySeeBackend(id, maySeeName);
  const { attachments, rules } = route;
  const isVisible =
    attachments.every(maySeeParent) &&
    rules.every(({ backends, causes }) => backends.every(isBackendVisible) && causes === undefined) &&
    [...attachments, ...rules].every(({ filters = [] }) => filters.every((filter) => maySeeFilter(filter, maySeeName)));
  if (isVisible) return route;
  return {
    ...route,
    attachments: attachments.map((each) => ({
      ...each,
      ...(!maySeeParent(each) && { listener: "" }),
      ...(each.filters && { filters: redactFilters(each.filters, maySeeName) }),
    })),
    rules: rules.map((rule) => ({
      ...rule,
      ...(rule.filters && { filters: redactFilters(rule.filters, maySeeName) }),
      ...(rule.causes && { causes: rule.causes.map((cause) => redactText(cause, maySeeName)) }),
      backends: rule.backends.map((each) => (isBackendVisible(each) ? each : { ...each, id: "" })),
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
const objectMentionPattern = new RegExp(
  String.raw`(?:listener \S+ of )?\b(${kinds}) ([a-z0-9-]+)/([a-z0-9.-]*[a-z0-9])(?: spec[\w.[\]]*)?`,
  "g",
);

export const redactText = (text: string, maySeeName: MaySeeName): string =>
  text.replace(objectMentionPattern, (whole, kind: string, namespace: string, name: string) =>
    maySeeName({ kind, namespace, name }) ? whole : `${/^[EH]/.test(kind) ? "an" : "a"} ${kind} of another namespace`,
  );
