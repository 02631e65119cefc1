// Finds the installations of ingress-nginx among the objects to import, with their flags and ConfigMaps.
import { compareText, listOf, textOf } from "../../../core/lib/index.ts";
import { ImportError } from "../import-error.ts";
import { dataOf, dig, namespacedName, type ObjectLookup, type SourceObject, stringMapOf } from "../input/objects.ts";
import { isRfc1123Label, normalizeCidr, parseFlag, parseList } from "./values.ts";

/** An installation of ingress-nginx, for one IngressClass. */
export type NginxController = {
  readonly className: string;
  /** The class names by which Ingresses select the controller. */
  readonly classNames: readonly string[];
  readonly servesClassless: boolean;
  readonly prefix: string;
  /** The Service through which clients reach the controller. */
  readonly service: SourceObject | undefined;
  /** Whether the controller's Deployment or DaemonSet is in the input. If not, its flags are unknown. */
  readonly hasWorkload: boolean;
  readonly flags: ReadonlyMap<string, string>;
  readonly configMap: SourceObject | undefined;
  readonly config: ReadonlyMap<string, string>;
  /** The minor version of ingress-nginx: 12 for v1.12.3, and 0 for any version before v1. */
  readonly minor: number;
  readonly streams: Readonly<Record<"TCP" | "UDP", SourceObject | undefined>>;
  readonly lookup: ObjectLookup;
};

type ControllerArguments = {
  readonly workload: SourceObject;
  readonly flags: ReadonlyMap<string, string>;
  readonly minor: number;
};

const defaultControllerName = "k8s.io/ingress-nginx";
const finalMinorVersion = 15;

/** The command line of the controller in a workload. Undefined if the workload does not run it. */
export function controllerArguments(workload: SourceObject): ControllerArguments | undefined {
  for (const container of listOf(dig(workload.value, "spec", "template", "spec", "containers"))) {
    const words = [...listOf(dig(container, "command")), ...listOf(dig(container, "args"))].map(textOf);
    const image = textOf(dig(container, "image"));
    if (
      ![image, ...words].some((word) => /(?:^|\/)nginx-ingress-controller(?:$|:)|ingress-nginx\/controller/.test(word))
    )
      continue;
    const flags = new Map<string, string>();
    for (const [index, word] of words.entries()) {
      const [, name, inlineValue] = /^--([^=]+)(?:=(.*))?$/.exec(word) ?? [];
      const next = words[index + 1] ?? "-";
      const value = inlineValue ?? (next.startsWith("-") ? "true" : next);
      if (name !== undefined) flags.set(name, value.replaceAll("$(POD_NAMESPACE)", workload.namespace));
    }
    const [, major, minor = finalMinorVersion] = /:v?([01])\.(\d+)\./.exec(image) ?? [];
    return { workload, flags, minor: major === "0" ? 0 : Number(minor) };
  }
  return undefined;
}

/** Whether an object has the name that the chart or the static manifests give the controller's ConfigMap. */
export const isControllerConfig = ({ kind, name }: SourceObject): boolean =>
  kind === "ConfigMap" && /(?:ingress-nginx|nginx-ingress)(?:.*-controller)?$|^nginx-configuration$/.test(name);

/**
 * Finds the controllers of ingress-nginx. If the input has no IngressClasses, the class is `requestedClass` or `nginx`.
 */
export function findControllers(
  objects: readonly SourceObject[],
  lookup: ObjectLookup,
  requestedClass: string | undefined,
): readonly NginxController[] {
  const controllerWorkloads = objects.flatMap((object) =>
    /^(?:Deployment|DaemonSet)$/.test(object.kind) ? (controllerArguments(object) ?? []) : [],
  );
  const classes = new Map(objects.filter(({ kind }) => kind === "IngressClass").map((each) => [each.name, each]));
  const controllerOf = (name: string) => textOf(dig(classes.get(name)?.value, "spec", "controller"));
  const workloadOfClass = (name: string) => {
    const fitting = controllerWorkloads.filter(
      ({ flags }) =>
        !classes.has(name) || (flags.get("controller-class") ?? defaultControllerName) === controllerOf(name),
    );
    return fitting.find(({ flags }) => flags.get("ingress-class") === name) ?? fitting[0];
  };
  const nginxClasses = [...classes.keys()].filter(
    (name) => controllerOf(name).includes("ingress-nginx") || workloadOfClass(name),
  );
  const assumed = requestedClass ?? controllerWorkloads[0]?.flags.get("ingress-class") ?? "nginx";
  const names =
    requestedClass === undefined && nginxClasses.length > 0 ? nginxClasses.toSorted(compareText) : [assumed];

  function guessConfigMap(isWanted: (object: SourceObject) => boolean): SourceObject | undefined {
    const keys = [
      ...new Set(objects.filter((each) => each.kind === "ConfigMap" && isWanted(each)).map(namespacedName)),
    ];
    if (keys.length <= 1) return lookup("ConfigMap", keys[0] ?? "");
    throw new ImportError(`the controller's ConfigMap may be ${keys.join(" or ")}: add its Deployment to the input`);
  }

  return names.map((className) => {
    if (!className.split(".").every(isRfc1123Label))
      throw new ImportError(`${className} is not the name of an IngressClass`);
    if (classes.has(className) && !nginxClasses.includes(className))
      throw new ImportError(`IngressClass ${className} belongs to ${controllerOf(className)}, not to ingress-nginx`);
    const { workload, flags = new Map<string, string>(), minor = finalMinorVersion } = workloadOfClass(className) ?? {};
    const configMapOfFlag = (flag: string, isWanted: (object: SourceObject) => boolean) =>
      workload === undefined ? guessConfigMap(isWanted) : lookup("ConfigMap", flags.get(flag) ?? "");
    const streams = (protocol: string) =>
      configMapOfFlag(
        `${protocol}-services-configmap`,
        ({ name }) => name === `${protocol}-services` || name.endsWith(`nginx-${protocol}`),
      );
    const configMap = configMapOfFlag("configmap", isControllerConfig);
    const classAnnotations = stringMapOf(dig(classes.get(className)?.value, "metadata", "annotations"));
    const oldName = flags.get("ingress-class") ?? className;
    return {
      className,
      classNames: classes.has(oldName) ? [className] : [className, oldName],
      servesClassless:
        (classes.size === 0 && workload === undefined) ||
        classAnnotations.get("ingressclass.kubernetes.io/is-default-class") === "true" ||
        parseFlag(flags.get("watch-ingress-without-class")) === true,
      prefix: `${flags.get("annotations-prefix") ?? "nginx.ingress.kubernetes.io"}/`,
      service: lookup("Service", flags.get("publish-service") ?? (configMap ? namespacedName(configMap) : "")),
      hasWorkload: workload !== undefined,
      flags,
      configMap,
      config: dataOf(configMap),
      minor,
      streams: { TCP: streams("tcp"), UDP: streams("udp") },
      lookup,
    };
  });
}

export const isConfigEnabled = ({ config }: NginxController, key: string, byDefault = false): boolean =>
  parseFlag(config.get(key)) ?? byDefault;

/** The proxies from which nginx accepts the client's address in X-Forwarded-For. */
export function realIpRanges(controller: NginxController): readonly string[] {
  const isTrusting =
    isConfigEnabled(controller, "use-forwarded-headers") ||
    (isConfigEnabled(controller, "enable-real-ip") && !isConfigEnabled(controller, "use-proxy-protocol"));
  const ranges = isTrusting ? parseList(controller.config.get("proxy-real-ip-cidr") ?? "0.0.0.0/0") : [];
  return ranges.flatMap((range) => normalizeCidr(range) ?? []);
}

/** The value of Strict-Transport-Security. */
export function hstsOf(controller: NginxController): string | undefined {
  if (!isConfigEnabled(controller, "hsts", true)) return undefined;
  return [
    `max-age=${controller.config.get("hsts-max-age") ?? 31_536_000}`,
    ...(isConfigEnabled(controller, "hsts-include-subdomains", true) ? ["includeSubDomains"] : []),
    ...(isConfigEnabled(controller, "hsts-preload") ? ["preload"] : []),
  ].join("; ");
}

export const redirectStatusOf = ({ config }: NginxController): 301 | 302 | 307 | 308 =>
  ([301, 302, 307] as const).find((status) => String(status) === config.get("http-redirect-code")) ?? 308;
