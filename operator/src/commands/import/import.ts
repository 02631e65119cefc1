import { deepEqual, listOf, textOf } from "../../core/lib/index.ts";
import { addGateway } from "./convert/gateway.ts";
import { createOutput } from "./convert/output.ts";
import type { ConvertOptions } from "./convert/scope.ts";
import { streamsOf } from "./convert/streams.ts";
import { createLookup, dig, keyOf, type SourceObject } from "./input/objects.ts";
import { findControllers } from "./nginx/controller.ts";
import { type Ingress, parseIngress } from "./nginx/ingress.ts";
import { isFor, servedIngresses } from "./nginx/served.ts";
import { buildSite, hostsOf, type Location, type Server, type Site } from "./nginx/servers.ts";
import { isHostname } from "./nginx/values.ts";
import { noteAnnotations, noteGlobalKeys } from "./report/catalog.ts";
import { createNotes, type Decisions, type Note, type Notes } from "./report/notes.ts";

export type ImportOptions = ConvertOptions & {
  readonly className: string | undefined;
  /** Undefined selects all. */
  readonly hosts: ReadonlySet<string> | undefined;
  readonly decisions: Decisions;
};

/** Stands for tcp-services and udp-services in a list of hosts. */
export const streamsHost = "tcp-udp";

export type ImportedSite = Site & {
  /** `namespace/name`. */
  readonly gateway: string;
  readonly chosen: readonly Server[];
  readonly hasStreams: boolean;
  readonly closed: ReadonlySet<Location>;
};

export type Imported = {
  readonly sites: readonly ImportedSite[];
  readonly files: ReadonlyMap<string, string>;
  readonly notes: readonly Note[];
};

/** The result depends only on the objects, and not on their order. */
export function importObjects(objects: readonly SourceObject[], options: ImportOptions): Imported {
  const notes = createNotes(options.decisions);
  const output = createOutput();
  const isChosen = (host: string) => options.hosts?.has(host) ?? true;
  const controllers = findControllers(objects, createLookup(objects), options.className);
  const ingresses = parseIngresses(objects, notes);
  for (const source of ingresses.filter((ingress) => !controllers.some((controller) => isFor(ingress, controller)))) {
    const why =
      source.className === undefined
        ? "it has no class, and none is the default"
        : `no controller of this import serves it: its class is ${source.className}; see --class`;
    notes.add({ source, topic: "ingressClassName", hosts: hostsOf(source) }, "not served", why);
  }
  const sites = controllers.flatMap((controller): readonly ImportedSite[] => {
    const served = servedIngresses(ingresses, controller, notes);
    const site = buildSite(served, controller, notes);
    const chosen = [...site.servers.values()].filter(({ host }) => isChosen(host));
    const hasStreams = isChosen(streamsHost) && streamsOf(controller).length > 0;
    if (chosen.length === 0 && !hasStreams) return [];
    const closed = new Set<Location>();
    addGateway({ ...site, options, notes, output, closed, needs: new Set() }, chosen, hasStreams);
    for (const settings of served) noteAnnotations(settings, site, notes);
    noteGlobalKeys(controller, notes);
    return [{ ...site, gateway: `${options.gatewayNamespace}/${controller.className}`, chosen, hasStreams, closed }];
  });
  const relevant = notes
    .all()
    .flatMap(({ hosts = [], ...note }) =>
      hosts.length === 0 || hosts.some(isChosen) ? { ...note, hosts: hosts.filter(isChosen) } : [],
    );
  return { sites, files: output.files(), notes: relevant };
}

function parseIngresses(objects: readonly SourceObject[], notes: Notes): readonly Ingress[] {
  const ingresses = new Map<string, Ingress>();
  for (const source of objects.filter(({ kind }) => kind === "Ingress")) {
    const ingress = parseIngress(source);
    const hosts = listOf(dig(source.value, "spec", "rules"))
      .map((rule) => textOf(dig(rule, "host")))
      .filter(isHostname);
    const earlier = ingresses.get(keyOf(source));
    if (earlier && !deepEqual(earlier.value, source.value))
      notes.confirm(
        { source, topic: "duplicate", hosts },
        "the input has several versions of this Ingress, and the last one counts",
      );
    if (typeof ingress === "string")
      notes.ask({ source, topic: "invalid", hosts }, ingress, { accept: "leave the Ingress out" }, "blocked");
    else ingresses.set(keyOf(source), ingress);
  }
  return [...ingresses.values()];
}
