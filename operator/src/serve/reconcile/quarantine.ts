import { parseQuarantineKey, quarantineKey, quarantineKeyIn, type Rejection } from "../../gatewayapi/index.ts";
import type { Origin, TrafficExtension, VirtualHost } from "../../core/ir/index.ts";
import { type Logger, type Source, type Answer } from "../../core/lib/index.ts";
import { filtersOfRoute } from "../../xds/index.ts";
import { createSearch, type Search } from "./search.ts";

/** What the quarantine needs to know about the published configuration. */
export type QuarantineView = {
  /**
   * The virtual hosts in a resource of type `route` or `virtualHost`; none if another version has been published since.
   */
  readonly virtualHostsIn: (answer: Answer, resource: Answer["resources"][number]) => readonly VirtualHost[];
  /** The HTTPFilters behind the rate limits of a route table, by the table's name. Default: none. */
  readonly limitsIn?: (name: string) => readonly Origin[];
  /** The TrafficExtensions in a resource of type `extension`. Default: none. */
  readonly extensionsIn?: (proxy: string, name: string) => readonly TrafficExtension[];
  /** The last published version of a resource, or undefined if there is none. */
  readonly publishedVersion: (proxy: string, type: Answer["type"], name: string) => string | undefined;
  /** The `metadata.generation` of an object, or undefined if it was deleted. By `quarantineKey`. */
  readonly contentOf: (suspect: string) => string | undefined;
  /** Whether the object is left out already because Envoys of another replica reject it. Default: never. */
  readonly isRejectedElsewhere?: (suspect: string) => boolean;
};

export type Quarantine = {
  /** Processes Envoy's answer. Returns true if the quarantine has changed, so that the loop must run again. */
  readonly handle: (answer: Answer) => boolean;
  /**
   * Call it after each publication. A step of a search may publish the version of a resource that Envoy accepted last.
   * Envoy then sends no answer, so this counts the step as passed. Returns true as `handle` does.
   */
  readonly published: () => boolean;
  /** Forgets a resource that no proxy needs any more. */
  readonly gone: (resource: Pick<Answer, "proxy" | "type"> & { readonly name: string }) => void;
  /** Call it when objects have changed: they get another chance. Returns true if one of them was in quarantine. */
  readonly forget: (changed: Iterable<string>) => boolean;
  /** Gives objects another chance although they have not changed. */
  readonly release: (isSelected: (suspect: string) => boolean) => void;
  /** Whether the object is left out only while a search for the bad object is running. */
  readonly isSought: (suspect: string) => boolean;
};

/** Logged when the bad object is known. */
const isLeftOut = "Envoy rejects the configuration of this object; it is left out until it changes";

type Running = {
  readonly search: Search;
  readonly suspects: readonly string[];
  readonly message: string;
  readonly answer: Answer;
  readonly name: string;
};

/**
 * Leaves out the objects that make Envoy reject a route table, a virtual host or extensions, so that everything else is
 * served.
 *
 * The suspects are the HTTPFilters in the rejected resource whose current version no Envoy has accepted yet. If there
 * are none, the suspects are the routes in it that no Envoy has accepted yet. With several suspects, a `Search` finds
 * the bad ones. Translation leaves out all objects in `table`.
 */
export function createQuarantine(table: Source<Rejection>, view: QuarantineView, logger: Logger): Quarantine {
  /** The last version of each object that some Envoy has accepted. */
  const proven = new Map<string, string>();
  /** Running searches, by proxy, type and resource name. */
  const searches = new Map<string, Running>();
  /** The last accepted version of each resource, by the same key. */
  const acceptedVersions = new Map<string, string>();

  const searchKey = ({ proxy, type }: Pick<Answer, "proxy" | "type">, name: string) => `${proxy} ${type} ${name}`;

  const isHeld = (suspect: string) => table.get(suspect) !== undefined || view.isRejectedElsewhere?.(suspect) === true;

  const isSought = (suspect: string) => searches.values().some(({ search }) => search.held.has(suspect));

  function hold(suspect: string, message: string): void {
    const content = view.contentOf(suspect);
    if (content !== undefined) table.set(suspect, { message, content });
  }

  /** Updates `table` to the objects that the search holds back now. */
  function follow({ search, message }: Running, released: readonly string[]): void {
    for (const suspect of released) if (!search.held.has(suspect)) table.set(suspect, undefined);
    for (const suspect of search.held) hold(suspect, message);
  }

  /** The objects that a resource was made from. Undefined if another version has been published since. */
  function suspectsOf(answer: Answer, resource: Answer["resources"][number]) {
    if (answer.type === "extension") {
      if (view.publishedVersion(answer.proxy, answer.type, resource.name) !== resource.version) return undefined;
      const objects = keysOf((view.extensionsIn?.(answer.proxy, resource.name) ?? []).flatMap(codeOrigin));
      const code = objects.map((object) => quarantineKeyIn(object, answer.proxy));
      return { filters: code, routes: [], code };
    }
    const hosts = view.virtualHostsIn(answer, resource);
    const isTable =
      answer.type === "route" && view.publishedVersion(answer.proxy, "route", resource.name) === resource.version;
    if (hosts.length === 0 && !isTable) return undefined;
    const limits = isTable ? (view.limitsIn?.(resource.name) ?? []) : [];
    const overrides = hosts.flatMap(overridesOf);
    return {
      filters: keysOf([...hosts.flatMap(filtersOf), ...limits, ...overrides]),
      code: keysOf(overrides),
      routes: keysOf(hosts.flatMap(routesOf)),
    };
  }

  function accepted(answer: Answer): boolean {
    let changed = false;
    for (const resource of answer.resources) {
      const suspects = suspectsOf(answer, resource);
      for (const suspect of suspects ? [...suspects.filters, ...suspects.routes] : []) {
        const content = view.contentOf(suspect);
        if (content !== undefined && !isHeld(suspect)) proven.set(objectOf(suspect), content);
      }
      const key = searchKey(answer, resource.name);
      acceptedVersions.set(key, resource.version);
      const running = searches.get(key);
      if (running === undefined || suspects === undefined) continue;
      pass(key, running);
      changed = true;
    }
    return changed;
  }

  function pass(key: string, running: Running): void {
    const before = [...running.search.held];
    running.search.passed();
    follow(running, before);
    if (!running.search.active()) searches.delete(key);
  }

  function rejected(answer: Answer): boolean {
    let changed = false;
    for (const resource of answer.resources) {
      const key = searchKey(answer, resource.name);
      const running = searches.get(key);
      if (running !== undefined) {
        const before = [...running.search.held];
        const culprit = running.search.failed();
        follow(running, before);
        if (culprit !== undefined)
          logger.warn({ proxy: answer.proxy, object: culprit, envoy: answer.message }, isLeftOut);
        if (!running.search.active()) searches.delete(key);
        changed = true;
        continue;
      }
      const found = suspectsOf(answer, resource);
      if (found === undefined) continue;
      const { filters, routes, code } = found;
      // One of these filters is already left out because of another rejected resource. No search is needed: this
      // resource will be published again without that filter.
      if (filters.some(isHeld)) continue;
      // As a last resort, suspect extensions and overrides that Envoys have accepted before: users' code can load once
      // and fail the next time.
      const suspects = unproven(filters) ?? unproven(routes) ?? code;
      if (suspects.length === 0) {
        logger.error(
          { proxy: answer.proxy, type: answer.type, resource: resource.name, envoy: answer.message },
          "Envoy rejects a resource, and no single object is the cause",
        );
        continue;
      }
      // Several listeners can share these extensions. Start no second search among the same suspects, since it would
      // release some that the first is holding back.
      if (
        answer.type === "extension" &&
        searches.values().some((other) => suspects.every((each) => other.suspects.includes(each)))
      )
        continue;
      const search = createSearch(suspects);
      const started = { search, suspects, message: answer.message, answer, name: resource.name };
      follow(started, []);
      logger.warn(
        { proxy: answer.proxy, objects: suspects, envoy: answer.message },
        suspects.length === 1 ? isLeftOut : "Envoy rejects the configuration of one of these objects; searching for it",
      );
      if (suspects.length > 1) searches.set(key, started);
      changed = true;
    }
    return changed;
  }

  function unproven(suspects: readonly string[]): readonly string[] | undefined {
    const left = suspects.filter(
      (suspect) => !isHeld(suspect) && proven.get(objectOf(suspect)) !== view.contentOf(suspect),
    );
    return left.length === 0 ? undefined : left;
  }

  return {
    handle: (answer) => {
      if (answer.type !== "route" && answer.type !== "virtualHost" && answer.type !== "extension") return false;
      return answer.kind === "accepted" ? accepted(answer) : rejected(answer);
    },
    published: () => {
      let changed = false;
      for (const [key, running] of searches) {
        const version = view.publishedVersion(running.answer.proxy, running.answer.type, running.name);
        if (version === undefined) searches.delete(key);
        else if (version === acceptedVersions.get(key)) pass(key, running);
        else continue;
        changed = true;
      }
      return changed;
    },
    gone: (resource) => {
      acceptedVersions.delete(searchKey(resource, resource.name));
    },
    forget: (changed) => {
      const objects = new Set(changed);
      for (const object of objects) proven.delete(object);
      const outdated = [...table.keys()].filter(
        (suspect) => objects.has(objectOf(suspect)) && table.get(suspect)?.content !== view.contentOf(suspect),
      );
      for (const suspect of outdated) table.set(suspect, undefined);
      return outdated.length > 0;
    },
    release: (isSelected) => {
      for (const suspect of table.keys()) if (isSelected(suspect) && !isSought(suspect)) table.set(suspect, undefined);
    },
    isSought,
  };
}

function objectOf(suspect: string): string {
  const { kind, key, proxy } = parseQuarantineKey(suspect);
  return proxy === undefined ? suspect : `${kind} ${key}`;
}

/** The HTTPFilters of a virtual host's routes, of their backends, and of its listener. */
const filtersOf = ({ routes, filters = [] }: VirtualHost): readonly Origin[] =>
  [...routes.flatMap(filtersOfRoute), ...filters].flatMap(({ origin }) => origin ?? []);

const codeOrigin = ({ origin, code }: TrafficExtension): readonly Origin[] =>
  code.kind === "lua" || "file" in code ? [origin] : [];

const overridesOf = ({ routes }: VirtualHost): readonly Origin[] =>
  routes.flatMap(({ overrides = [] }) => overrides.map(({ origin }) => origin));

const routesOf = ({ routes }: VirtualHost): readonly Origin[] => routes.map(({ origin }) => origin);

/** The keys of the origins, in order and without duplicates. */
const keysOf = (origins: readonly Origin[]): readonly string[] => [
  ...new Set(origins.map(({ kind, namespace, name }) => quarantineKey(kind, namespace, name))),
];
