// Each handler has a port of its own, which the Service finds by name. Kubernetes lists a pod only for the named ports
// that it has, so in a rollout no old pod gets the calls of a new handler.
import { channel } from "node:diagnostics_channel";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import type { EnvFromSource } from "@gatewright/crd-types/core/v1";
import { type BundleMessage, faultOfNeeds, middlewareBundle } from "@gatewright/crd-types/internal";
import { Chart, Names } from "cdk8s";
import { Construct } from "constructs";
import { ConfigMap } from "./generated/config-map.ts";
import type { Deployment } from "./generated/deployment.ts";
import type { Service } from "./generated/service.ts";
import { setHandlerCode } from "./hints.ts";
import { HttpFilter } from "./http-filter.ts";
import { bundleHandlers, type Entry, sha256 } from "./middleware-bundle.ts";
import {
  filterOptionNames,
  type HandlerFilterOptions,
  handlerFilterOptions,
  type MiddlewareDeclaration,
} from "./middleware-filter.ts";
import { createMiddlewarePods, type MiddlewarePodOptions, podOptionNames } from "./middleware-pods.ts";
import { knownOptions, listOf, namedValues } from "./options.ts";
import { requireKind } from "./references.ts";
import type { Referable } from "./shapes.ts";
import { validateOnce } from "./synthesis.ts";

export type HandlerOptions = MiddlewareDeclaration &
  HandlerFilterOptions & {
    /**
     * The module whose default export is the handler, such as `new URL("stamp.ts", import.meta.url)`. A relative path
     * starts at the working directory. Synthesis bundles the module, but never runs it.
     */
    readonly entry: string | URL;
  };

export type MiddlewareServerOptions<Name extends string = string> = MiddlewarePodOptions & {
  /** The handlers by name. They share their variables, their event loop and their crashes. */
  readonly handlers: Readonly<Record<Name, HandlerOptions>>;
  /** Variables for `process.env`. */
  readonly env?: Readonly<Record<string, string>>;
  /** Each key of these objects of the same namespace becomes a variable. */
  readonly envFrom?: readonly Referable<"Secret" | "ConfigMap">[];
  /**
   * An image whose entry point is Node 26 or newer.
   * @default "gcr.io/distroless/nodejs26-debian13:nonroot"
   */
  readonly image?: string;
  /** The namespace and the labels of all objects. */
  readonly metadata?: { readonly namespace?: string; readonly labels?: Record<string, string> };
};

const known = ["handlers", "env", "envFrom", "image", "metadata", ...podOptionNames] as const;
const ofHandler = ["entry", "requestBody", "responseBody", "maxBodyBytes", "timeoutMs", ...filterOptionNames] as const;
/** Unlike `node:26`, it names a user, so its pods start both where the platform assigns one and where it does not. */
const defaultImage = "gcr.io/distroless/nodejs26-debian13:nonroot";
const mountPath = "/code";

/**
 * Bundles handlers of `@gatewright/middleware` into ConfigMaps, and serves them from one Deployment of a plain Node
 * image. New code gets new ConfigMaps, and so a rollout.
 *
 * @example
 * ```ts
 * const { filters } = new gw.MiddlewareServer(chart, "filters", {
 *   allowFrom: [gateway],
 *   handlers: { signature: { entry: "handlers/signature.ts", requestBody: true } },
 * });
 * new gw.HttpRoute(chart, "webhooks", {
 *   parents: [gateway],
 *   rules: [{ filters: [filters.signature], backends: [service] }],
 * });
 * ```
 */
export class MiddlewareServer<Name extends string = string> extends Construct {
  /** The HttpFilter of each handler. */
  readonly filters: Readonly<Record<Name, HttpFilter>>;
  readonly deployment: Deployment;
  readonly service: Service;

  constructor(scope: Construct, id: string, options: MiddlewareServerOptions<Name>) {
    super(scope, id);
    const owner = this.node.path;
    const { handlers, env, envFrom, image, container, pod, assignedUsers } = knownOptions(owner, options, known);
    const metadata = knownOptions(`${owner}: metadata`, options.metadata ?? {}, ["namespace", "labels"]);
    const entries = entriesOf(owner, handlers);
    const { hash, parts, inputs, sourceMap } = bundleHandlers(owner, entries);
    const names = parts.map((part, index) => {
      const name = `${Names.toDnsLabel(this, { maxLen: 40 })}-${hash}-${index}`;
      return new ConfigMap(this, `code-${index}`, { metadata: { ...metadata, name }, immutable: true, ...part }).name;
    });
    const message: BundleMessage = { configMap: names[0] ?? "", inputs, sourceMap };
    validateOnce(this, () => (channel(middlewareBundle.channel).publish(message), []));

    const { volume, main, metricsPort } = middlewareBundle;
    const namespace = metadata.namespace ?? Chart.of(this).namespace;
    const sourceOf = (object: Referable<"Secret" | "ConfigMap">) => envSourceOf(owner, namespace, object);
    for (const name of ["env", "envFrom"] as const)
      if (options[name] && container?.[name]) throw new TypeError(`${owner}: set either ${name} or container.${name}`);
    const sources = names.map((name) => ({ configMap: { name } }));
    const { deployment, service } = createMiddlewarePods(this, {
      ...options,
      image: image ?? defaultImage,
      assignedUsers: image === undefined || assignedUsers === true,
      ports: entries.map(({ port }) => ({ name: port.name, port: port.containerPort, targetPort: port.name })),
      metricsPort,
      container: {
        args: [`${mountPath}/${main}`],
        ...(env && { env: namedValues(env) }),
        ...(envFrom && { envFrom: listOf("envFrom", envFrom, sourceOf) }),
        ...container,
        volumeMounts: [{ name: volume, mountPath }, ...(container?.volumeMounts ?? [])],
      },
      pod: { ...pod, volumes: [{ name: volume, projected: { sources } }, ...(pod?.volumes ?? [])] },
    });
    this.deployment = deployment;
    this.service = service;

    // In a scope of their own, a handler can have any name, such as `service`.
    const folder = new Construct(this, "handler");
    const filters = Object.entries<HandlerOptions>(handlers).map(([name, handler]) => {
      // oxlint-disable-next-line no-unused-vars -- the rest is for the filter.
      const { entry, requestBody, responseBody, maxBodyBytes, timeoutMs, ...filter } = handler;
      const own = { ...metadata, ...filter.metadata, labels: { ...metadata.labels, ...filter.metadata?.labels } };
      const backendRef = { name: service, port: portOf(name).containerPort };
      return [
        name,
        new HttpFilter(folder, name, handlerFilterOptions({ ...filter, metadata: own }, handler, backendRef)),
      ];
    });
    this.filters = Object.fromEntries(filters);
    for (const { name, file } of entries) setHandlerCode(folder.node.findChild(name), () => readFileSync(file, "utf8"));
  }
}

/**
 * It depends only on the name, so other handlers do not move it. The numbers are above those of meshes, and below those
 * of outgoing connections. The name of a port has at most 15 characters.
 */
function portOf(name: string): Entry["port"] {
  const hash = sha256(name).slice(0, 6);
  const start = name
    .toLowerCase()
    .replaceAll(/[^a-z\d]/g, "")
    .slice(0, 8);
  return { name: `${start}-${hash}`, containerPort: 16_000 + (Number.parseInt(hash, 16) % 16_000) };
}

/** Sorted, so that the order of the handlers does not change the hash. */
function entriesOf(owner: string, handlers: MiddlewareServerOptions["handlers"] | undefined): readonly Entry[] {
  const all = Object.entries(handlers ?? {}).toSorted(([one], [other]) => (one < other ? -1 : 1));
  if (all.length === 0)
    throw new TypeError(`${owner}: handlers must have a handler, as in { stamp: { entry: "stamp.ts" } }`);
  const taken = new Map<number, string>();
  return all.map(([name, handler]) => {
    const place = `${owner}: handlers.${name}`;
    if (!/^[a-z][\w-]*$/i.test(name))
      throw new TypeError(`${place}: a name starts with a letter, and has only letters, digits, - and _`);
    const { entry, timeoutMs, maxBodyBytes } = knownOptions(place, handler, ofHandler);
    const fault = faultOfNeeds(handler);
    if (fault !== undefined) throw new TypeError(`${place}: ${fault}`);
    if (!entry) throw new TypeError(`${place}: entry must name the handler's file`);
    const file = typeof entry === "string" && !entry.startsWith("file:") ? path.resolve(entry) : fileURLToPath(entry);
    if (!existsSync(file)) throw new TypeError(`${place}.entry: ${file} does not exist`);
    const port = portOf(name);
    const other = taken.get(port.containerPort);
    if (other !== undefined)
      throw new TypeError(
        `${place}: its name gives the same port as ${other}; rename the one that is not deployed yet`,
      );
    taken.set(port.containerPort, name);
    // JSON has no Infinity.
    const size = maxBodyBytes !== undefined && { maxBodyBytes: Math.min(maxBodyBytes, Number.MAX_SAFE_INTEGER) };
    return { name, file, port, limits: { ...(timeoutMs !== undefined && { timeoutMs }), ...size } };
  });
}

function envSourceOf(owner: string, own: string | undefined, object: Referable<"Secret" | "ConfigMap">): EnvFromSource {
  const { kind, name, namespace } = requireKind(`${owner}: envFrom`, object, ["Secret", "ConfigMap"]);
  if (namespace !== undefined && own !== undefined && namespace !== own)
    throw new TypeError(`${owner}: envFrom: the ${kind} ${namespace}/${name} must be in the namespace ${own}`);
  return kind === "Secret" ? { secretRef: { name } } : { configMapRef: { name } };
}
