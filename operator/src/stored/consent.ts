// Finds the GatewayClasses and XMeshes whose requests an earlier release has served in another way than we would. The
// change can open a request, so it needs the administrator's consent: docs/guides/upgrade.md#consent
//
// The saved copy of the settings says how an object was last served, whatever a tool has done to the object since.
// Without a copy, only the statuses show that it was served, and their field manager by which release.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { ConfigMap } from "@gatewright/crd-types/core/v1";
import type { Gateway, GatewayClass } from "@gatewright/crd-types/gateway/v1";
import type { Condition, ObjectMeta } from "@gatewright/crd-types/meta/v1";
import { fieldAt, fieldOf, listOf } from "../core/lib/index.ts";
import { objectKey, ownLabels } from "../core/kubernetes-facts/index.ts";
import { currentDefaults, defaultsAnnotation } from "./retired-values.ts";
import { savedNamePrefix } from "./saved-text.ts";
import { formerBehaviours, readSettingsCopy, type SettingsCopy } from "./settings-copy.ts";

/** Our name in the managedFields of a status. Releases up to 0.8.0 wrote statuses as `gatewright`. */
export const statusFieldManager = "gatewright-status";

type SettingsOwner = {
  readonly metadata: ObjectMeta;
  readonly spec: Pick<GatewayClass["spec"], "controllerName" | "parametersRef">;
  readonly status?: { readonly conditions?: readonly Condition[] };
};

type Listed = {
  readonly GatewayClass: SettingsOwner;
  readonly XMesh: SettingsOwner;
  readonly Gateway: Gateway;
  readonly MeshConfig: MeshConfig;
  readonly ConfigMap: ConfigMap;
};

export type ConsentInputs = {
  readonly controllerName: string;
  /** The operator's namespace. */
  readonly namespace: string;
  /** Whether the mesh is installed. */
  readonly hasMesh: boolean;
  /** Lists objects as the API server has them, with their managedFields. */
  readonly list: <K extends keyof Listed>(
    kind: K,
    scope?: { readonly namespace: string; readonly labelSelector?: string },
  ) => Promise<readonly Listed[K][]>;
};

/** An object that was last served with a behaviour that is gone. */
export type FormerlyServed = {
  readonly kind: "GatewayClass" | "XMesh";
  readonly name: string;
  /** Whether it had the default settings. */
  readonly hadDefaults: boolean;
  /** Its MeshConfig's spec at that time. */
  readonly settings: unknown;
  /** Whether filters ran in the order of their ranks, and not as written. */
  readonly hadFixedOrder: boolean;
  /** Whether a Gateway's settings replaced those of the class, and were not merged with them. */
  readonly hadReplacement: boolean;
  /** What the administrator must still do to consent. Empty once that is done. */
  readonly steps: readonly string[];
};

export async function findFormerlyServed(inputs: ConsentInputs): Promise<readonly FormerlyServed[]> {
  const { controllerName, namespace, hasMesh, list } = inputs;
  const [classes, xmeshes, configs, configMaps] = await Promise.all([
    list("GatewayClass"),
    hasMesh ? list("XMesh") : [],
    list("MeshConfig", { namespace }),
    list("ConfigMap", { namespace, labelSelector: `${ownLabels.managedBy}=gatewright` }),
  ]);
  const prefix = savedNamePrefix("settings", controllerName);
  const copies = configMaps.flatMap(({ metadata, data = {} }) =>
    metadata.name?.startsWith(prefix) ? (readSettingsCopy(data) ?? []) : [],
  );
  const examine = (kind: FormerlyServed["kind"], name: string, object?: SettingsOwner) => {
    if (object !== undefined && object.spec.controllerName !== controllerName) return [];
    const copy = copies.find((each) => each.kind === kind && each.key === name);
    return compareBehaviour({ kind, name, object, copy }, configs) ?? [];
  };
  // A deleted class keeps serving its Gateways.
  const classNames = new Set([
    ...classes.map(({ metadata }) => metadata.name ?? ""),
    ...copies.flatMap(({ kind, key }) => (kind === "GatewayClass" ? key : [])),
  ]);
  const classNamed = (name: string) => classes.find(({ metadata }) => metadata.name === name);
  const former = [...classNames].flatMap((name) => examine("GatewayClass", name, classNamed(name)));
  const used = former.length === 0 ? new Set() : classesThatServed(await list("Gateway"), copies);
  const servedMesh = ({ name, settings }: FormerlyServed) =>
    hasMesh && classNamed(name) !== undefined && fieldAt(settings, "mesh", "enabled") === true;
  return [
    ...former.filter((each) => used.has(each.name) || servedMesh(each)),
    ...xmeshes.flatMap((each) => examine("XMesh", each.metadata.name ?? "", each)),
  ];
}

type Examined = Pick<FormerlyServed, "kind" | "name"> & {
  readonly object: SettingsOwner | undefined;
  readonly copy: SettingsCopy | undefined;
};

/** Undefined if the object had our behaviour, or no operator has taken it up. */
function compareBehaviour(
  { kind, name, object, copy }: Examined,
  configs: readonly MeshConfig[],
): FormerlyServed | undefined {
  if (copy === undefined && (object === undefined || !isTakenUp(kind, object) || hasOurStatus(object)))
    return undefined;
  // While a tool has removed the reference or the MeshConfig, the saved settings stay in effect.
  const configName = object?.spec.parametersRef?.name ?? copy?.metadata.name;
  const config = configs.find(({ metadata }) => metadata.name === configName);
  const settings = copy ? copy.spec : config?.spec;
  const hadDefaults = copy?.hadDefaults === true;
  const had = formerBehaviours.filter(({ path, value }) => {
    if (kind === "XMesh" && value === "Replace") return false;
    const stated = fieldAt(settings, ...path);
    return stated === undefined ? !hadDefaults : stated === value;
  });
  if (hadDefaults && had.length === 0) return undefined;
  const stillStated = had.filter(({ path, value }) => fieldAt(config ? config.spec : settings, ...path) === value);
  const steps = [
    ...(hadDefaults ? [] : stepsToAnnotate({ kind, name, object })),
    ...stillStated.map((each) => stepToRemove(each, config, copy)),
  ];
  const hadValue = (wanted: string) => had.some(({ value }) => value === wanted);
  return {
    kind,
    name,
    hadDefaults,
    settings,
    hadFixedOrder: hadValue("Fixed"),
    hadReplacement: hadValue("Replace"),
    steps,
  };
}

function stepsToAnnotate({ kind, name, object }: Omit<Examined, "copy">): readonly string[] {
  if (object?.metadata.annotations?.[defaultsAnnotation] === currentDefaults) return [];
  const command = `kubectl annotate ${kind.toLowerCase()} ${name} ${defaultsAnnotation}=${currentDefaults} --overwrite`;
  return object === undefined ? [`create the ${kind} ${name} again`, command] : [command];
}

function stepToRemove(
  { path, removal }: (typeof formerBehaviours)[number],
  config: MeshConfig | undefined,
  copy: SettingsCopy | undefined,
): string {
  const { namespace, name } = config?.metadata ?? copy?.metadata ?? {};
  return config
    ? `kubectl -n ${namespace} patch meshconfig ${name} --type=merge -p '${JSON.stringify({ spec: removal })}'`
    : `create the MeshConfig ${namespace}/${name} without spec.${path.join(".")}`;
}

/** A class that is refused now may still serve its Gateways. The API server's default for the status is Unknown. */
const isTakenUp = (kind: FormerlyServed["kind"], { status }: SettingsOwner): boolean =>
  (status?.conditions ?? []).some(
    (each) => each.type === "Accepted" && (kind === "XMesh" ? each.status === "True" : each.status !== "Unknown"),
  );

const hasOurStatus = ({ metadata }: { readonly metadata: ObjectMeta }): boolean =>
  listOf(fieldOf(metadata, "managedFields")).some((entry) => fieldOf(entry, "manager") === statusFieldManager);

/** A copy names the class that serves its Gateway, also after a restore without statuses. */
function classesThatServed(gateways: readonly Gateway[], copies: readonly SettingsCopy[]): ReadonlySet<unknown> {
  const saved = new Map(copies.map(({ key, owner }) => [key, owner["className"]]));
  return new Set(
    gateways.flatMap((gateway) => [
      saved.get(objectKey(gateway.metadata.namespace ?? "", gateway.metadata.name ?? "")),
      ...(hasOurStatus(gateway) ? [] : classOfServedGateway(gateway)),
    ]),
  );
}

/** The class of a Gateway, if its status shows that an operator has served it, and has not merely rejected it. */
export function classOfServedGateway({ spec, status }: Gateway): readonly string[] {
  const isRefused = status?.conditions?.some((each) => each.type === "Accepted" && each.status === "False");
  return status?.listeners && (!isRefused || status.addresses?.length) ? [spec.gatewayClassName] : [];
}

/** Why an object waits for consent, as a sentence without its end. */
export function describeFormerlyServed({ kind, name, hadDefaults, hadFixedOrder, hadReplacement }: FormerlyServed) {
  const stated = [hadFixedOrder && "ordering: Fixed", hadReplacement && "gatewayOverrides: Replace"].filter(Boolean);
  const how = hadDefaults ? `with ${stated.join(" and ")}` : "without the default settings";
  return `${kind} ${name} was last served ${how}, so this release can change which requests pass its guards`;
}
