// Converts the Ingresses of ingress-nginx to Gateway API manifests, for `gatewright import`. The proof is the test run
// of `--prove`.
//
// The import models what nginx does, converts that model, and compares a real Envoy with it. Serving Ingresses instead
// would tie us to a retired API and to nginx's behaviour for ever. The proof runs no nginx, because that needs the
// special build of ingress-nginx, and would execute the snippets of annotations. So it cannot find a mistake of the
// model: our tests compare the model with a real nginx, and users have `--log` and `--against`.
//
// A rule whose guard cannot be converted returns 403, and each value is validated before it is written. If a rule or a
// whole route were missing, another rule would get its requests. Each IngressClass gets its own GatewayClass, since
// some of nginx's behaviour needs settings of a class. gRPC backends get an HTTPRoute, since an Ingress can match their
// paths by regular expressions, and beside HTTP paths. RE2 has no look-ahead, so `/(?!admin)` is rewritten without one;
// an excluded request reaches the next rule, even in another namespace.
import { deepEqual, listOf, textOf } from "../../core/lib/index.ts";
import { ignoreAffinity, servicesWithAffinity } from "./convert/affinity.ts";
import { addIngressGateway } from "./convert/gateway.ts";
import { createImportOutput, type ImportOutput, sourceAnnotation } from "./convert/output.ts";
import type { ConvertOptions } from "./convert/scope.ts";
import { parseStreamServices } from "./convert/streams.ts";
import { findWaivers, waive } from "./convert/waivers.ts";
import { createObjectLookup, dig, namespacedName, type SourceObject } from "./input/objects.ts";
import { findControllers } from "./nginx/controller.ts";
import { type Ingress, parseIngress } from "./nginx/ingress.ts";
import { deniesEverybody } from "./nginx/locations.ts";
import { isServedByController, servedIngresses } from "./nginx/served.ts";
import {
  buildNginxConfig,
  ingressHosts,
  type NginxConfig,
  type NginxLocation,
  type NginxServer,
} from "./nginx/servers.ts";
import { isHostname } from "./nginx/values.ts";
import { noteAnnotations, noteGlobalKeys } from "./report/catalog.ts";
import { createImportNotes, type Decisions, type ImportNotes, type Note } from "./report/notes.ts";

export type ImportOptions = ConvertOptions & {
  readonly className: string | undefined;
  /** The hosts to import. If undefined, all are imported. */
  readonly hosts: ReadonlySet<string> | undefined;
  readonly decisions: Decisions;
};

/** Stands for tcp-services and udp-services in a list of hosts. */
export const streamsPseudoHost = "tcp-udp";

export type ImportedController = NginxConfig & {
  /** In the form `namespace/name`. */
  readonly gateway: string;
  readonly chosen: readonly NginxServer[];
  readonly hasStreams: boolean;
  readonly closed: ReadonlySet<NginxLocation>;
};

export type ImportedIngresses = {
  readonly sites: readonly ImportedController[];
  readonly files: ReadonlyMap<string, string>;
  readonly notes: readonly Note[];
};

/** Returns the manifests and the report's notes. The order of the objects does not affect the result. */
export function importObjects(objects: readonly SourceObject[], options: ImportOptions): ImportedIngresses {
  const notes = createImportNotes(options.decisions);
  const output = createImportOutput();
  const isChosen = (host: string) => options.hosts?.has(host) ?? true;
  const controllers = findControllers(objects, createObjectLookup(objects), options.className);
  const ingresses = parseIngresses(objects, notes);
  const unservedIngresses = ingresses.filter(
    (ingress) => !controllers.some((controller) => isServedByController(ingress, controller)),
  );
  // Files may lack the objects that tell whether ingress-nginx serves a class. A cluster has them all.
  const classes = new Set(objects.flatMap(({ kind, name }) => (kind === "IngressClass" ? name : [])));
  const mayBeServedByNginx = ({ className, locate }: Ingress) =>
    locate !== undefined &&
    options.className === undefined &&
    (className === undefined
      ? classes.size === 0 || controllers.some(({ hasWorkload }) => !hasWorkload)
      : !classes.has(className) && !controllers.some(({ classNames }) => classNames.includes(className)));
  for (const source of unservedIngresses) noteOtherClass(source, mayBeServedByNginx(source), notes);
  const sites = controllers.flatMap((controller): readonly ImportedController[] => {
    const served = servedIngresses(ingresses, controller, notes);
    const nginx = buildNginxConfig(served, controller, notes);
    const chosen = [...nginx.servers.values()].filter(({ host }) => isChosen(host));
    const hasStreams = isChosen(streamsPseudoHost) && parseStreamServices(controller).length > 0;
    if (chosen.length === 0 && !hasStreams) return [];
    const closed = new Set<NginxLocation>();
    addIngressGateway({ ...nginx, options, notes, output, closed, needs: new Set(), unlogged: [] }, chosen, hasStreams);
    for (const server of chosen) confirmHostDeniesAll(server, notes);
    for (const settings of served) noteAnnotations(settings, nginx, notes);
    noteGlobalKeys(controller, notes);
    return [{ ...nginx, gateway: `${options.gatewayNamespace}/${controller.className}`, chosen, hasStreams, closed }];
  });
  keepBehaviour({ output, notes }, objects, ingresses, options);
  if (sites.length > 0 && ingresses.some(({ locate }) => locate !== undefined))
    notes.add({ topic: "other-ingresses" }, "differs", missingIngressesNote);
  const relevant = notes
    .all()
    .flatMap(({ hosts = [], ...note }) =>
      hosts.length === 0 || hosts.some(isChosen) ? { ...note, hosts: hosts.filter(isChosen) } : [],
    );
  return { sites, files: output.files(), notes: relevant };
}

/** Switches off what Gatewright would do for the converted routes by itself, and nginx does not. */
function keepBehaviour(
  conversion: { readonly output: ImportOutput; readonly notes: ImportNotes },
  objects: readonly SourceObject[],
  ingresses: readonly Ingress[],
  options: ImportOptions,
): void {
  const { output, notes } = conversion;
  const services = servicesWithAffinity(objects);
  if (!output.hasKind("HTTPFilter") && services.length === 0) return;
  const checkOptions = { ...options, isComplete: false, gatewayClass: "gatewright", nowMs: 0 };
  const { waivers, changes, translated } = findWaivers([...output.all(), ...services], checkOptions);
  const byName = new Map(ingresses.map((each) => [`Ingress ${namespacedName(each)}`, each]));
  function subjectOf({ kind, key }: { readonly kind: string; readonly key: string }) {
    const source = byName.get(output.get(kind, key)?.metadata.annotations?.[sourceAnnotation] ?? "");
    return { source, topic: "rules", hosts: source ? ingressHosts(source) : [] };
  }
  for (const waiver of waivers) waive(conversion, waiver, subjectOf(waiver));
  for (const change of changes) notes.add(subjectOf(change), "differs", `${change.kind} ${change.key}: ${change.what}`);
  ignoreAffinity(conversion, translated);
}

/** We cannot tell whether the files have all Ingresses, so the report always says this. */
const missingIngressesNote =
  "other Ingresses of these hosts may be missing from the files: nginx merges the paths, guards and settings of all, in any namespace. " +
  "If the cluster has more, import from it with --host";

function confirmHostDeniesAll(server: NginxServer, notes: ImportNotes): void {
  if (!holdsForAllServedPaths(server, (location) => deniesEverybody(server, location))) return;
  const subject = { source: server.members[0].ingress, topic: "denies-everybody", hosts: [server.host] };
  notes.confirm(subject, "as in nginx, the host refuses every request");
}

/** Whether the server has paths with a backend, and `test` holds for all of them. The other paths return 404 anyway. */
function holdsForAllServedPaths({ locations }: NginxServer, test: (location: NginxLocation) => boolean): boolean {
  const served = locations.filter(({ backend }) => backend !== undefined);
  return served.length > 0 && served.every(test);
}

/** The hosts that serve no path, because something that they need cannot be imported. */
export const fullyBlockedHosts = ({ sites }: ImportedIngresses): readonly string[] =>
  sites.flatMap(({ chosen, closed }) =>
    chosen.flatMap((server) => (holdsForAllServedPaths(server, (location) => closed.has(location)) ? server.host : [])),
  );

function noteOtherClass(source: Ingress, mayBeServedByNginx: boolean, notes: ImportNotes): void {
  const { className } = source;
  const hosts = ingressHosts(source);
  const why =
    className === undefined
      ? "it has no class, and none is the default"
      : `no controller of this import serves it: its class is ${className}; see --class`;
  notes.add({ source, topic: "ingressClassName", hosts }, "not served", why);
  if (!mayBeServedByNginx) return;
  notes.ask(
    { topic: className === undefined ? noClassTopic : `${classTopic}${className.replaceAll(/[\s:#]/g, "-")}`, hosts },
    className === undefined
      ? "Ingresses without a class are left out: if ingress-nginx serves them, add its Deployment and its IngressClass to the input"
      : `Ingresses of the class ${className} are left out: if ingress-nginx serves them, add their IngressClass to the input, or give --class`,
    { accept: "leave them out" },
  );
}

const [classTopic, noClassTopic] = ["class/", "no-class"];

/** Whether Ingresses are left out that the user may want. */
export const hasOmittedIngresses = (notes: readonly Note[]): boolean =>
  notes.some(
    ({ topic, verdict }) =>
      (topic === "invalid" && verdict === "blocked") ||
      ((topic === noClassTopic || topic.startsWith(classTopic)) && verdict === "decide"),
  );

function parseIngresses(objects: readonly SourceObject[], notes: ImportNotes): readonly Ingress[] {
  const ingresses = new Map<string, Ingress>();
  for (const source of objects.filter(({ kind }) => kind === "Ingress")) {
    const ingress = parseIngress(source);
    const hosts = listOf(dig(source.value, "spec", "rules"))
      .map((rule) => textOf(dig(rule, "host")))
      .filter(isHostname);
    const earlier = ingresses.get(namespacedName(source));
    if (earlier && !deepEqual(earlier.value, source.value))
      notes.confirm(
        { source, topic: "duplicate", hosts },
        "the input has several versions of this Ingress, and the last one counts",
      );
    if (typeof ingress === "string")
      notes.ask({ source, topic: "invalid", hosts }, ingress, { accept: "leave the Ingress out" }, "blocked");
    else ingresses.set(namespacedName(source), ingress);
  }
  return [...ingresses.values()];
}
