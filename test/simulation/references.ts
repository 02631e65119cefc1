// The references between the objects of the installation. A plan can delete the target of each, or misspell its name.
import { gatewayKey, installation, systemNamespace } from "./objects.ts";
import { keyOf, type Storage } from "./storage.ts";

type Reference = {
  readonly to: readonly [plural: string, key: string];
  /** `path` leads from the spec to the name. */
  readonly from: readonly [plural: string, key: string, path: string];
};

const ofGateway = (path: string) => ["gateways", gatewayKey, path] as const;
const ofRoute = (path: string) => ["httproutes", "shop/referring", path] as const;

export const references = {
  "the class": { to: ["gatewayclasses", "gatewright"], from: ofGateway("gatewayClassName") },
  "the class's MeshConfig": {
    to: ["meshconfigs", `${systemNamespace}/settings`],
    from: ["gatewayclasses", "gatewright", "parametersRef.name"],
  },
  "the Gateway's MeshConfig": {
    to: ["meshconfigs", "edge/settings"],
    from: ofGateway("infrastructure.parametersRef.name"),
  },
  "the listener's Secret": { to: ["secrets", "edge/web"], from: ofGateway("listeners.1.tls.certificateRefs.0.name") },
  "a backend's CA": {
    to: ["configmaps", "shop/roots"],
    from: ["backendtlspolicies", "shop/secure", "validation.caCertificateRefs.0.name"],
  },
  "a rule's filter": { to: ["httpfilters", "shop/named"], from: ofRoute("rules.0.filters.0.extensionRef.name") },
  "a rule's Service": { to: ["services", "edge/shared"], from: ofRoute("rules.0.backendRefs.0.name") },
  "a grant": { to: ["referencegrants", "edge/shop"], from: ["referencegrants", "edge/shop", "from.0.namespace"] },
} as const satisfies Record<string, Reference>;

export function deleteOrRecreate(storage: Storage, { to: [plural, key] }: Reference): void {
  if (storage.all(plural).has(key)) return storage.delete(plural, key);
  for (const [of, object] of installation())
    if (of === plural && keyOf(object.metadata) === key) storage.put(of, object);
}

const typo = "-typo";

export function misspellOrCorrect(storage: Storage, { from: [plural, key, path] }: Reference): void {
  const object = structuredClone(storage.all(plural).get(key));
  if (object === undefined) return;
  const steps = path.split(".");
  const field = steps.pop() ?? "";
  const owner = steps.reduce((value, step) => value[step], Object(object["spec"]));
  const name: string = owner[field];
  owner[field] = name.endsWith(typo) ? name.slice(0, -typo.length) : name + typo;
  storage.put(plural, object);
}
