// Runs the checks of `gatewright check` on one cluster of a cdk8s app, together with its surroundings: the objects that
// other apps put there. Placeholders such as `${DOMAIN}` (late values) are checked with sample values.
import type { Finding, ObjectId } from "@gatewright/check";
import { resolutionOf } from "./kubernetes-object.ts";
import { withSamples, withValues } from "./late-values.ts";
import { withoutNamespaceErrors } from "./missing-namespaces.ts";
import { existingOf, routeOfOtherTeam } from "./missing-objects.ts";
import { blockedEnvoys } from "./network-policies.ts";
import { createServers, standInsForOthers } from "./other-controllers.ts";
import { productOf } from "./origins.ts";
import { contentOf, idOf, inNamespace, type Input, type Rendered } from "./rendered.ts";
import type { Cluster } from "./settings.ts";
import { bypassedGuards } from "./shared-hosts.ts";
import { gapsOfSharedRoutes } from "./shared-routes.ts";
import { contradictionsIn, readSurroundings } from "./surroundings.ts";
import { asWritten } from "./written.ts";

/**
 * Something that the checks could not do. It never fails the synthesis, and an app can acknowledge it by its `rule`.
 */
type Note = { readonly rule: string; readonly message: string };

export type Examination = Input & {
  readonly cluster: Cluster;
  /**
   * The input for `Exposure` and `RoutingDiff`, which need the original placeholders and the conflicting duplicates.
   */
  readonly unsettled: Input;
  /** The names of its placeholders, in the order that decides their samples. */
  readonly placeholders: readonly string[];
  /** The findings about the app's objects, and those that they cause in the surroundings. */
  readonly findings: () => readonly Finding[];
  /** The names of the app's objects that cause this finding about an object of the surroundings. */
  readonly causesOf: (finding: Finding) => readonly string[];
  /** The objects that the app has declared, and that even its surroundings lack, such as `Gateway edge/web`. */
  readonly outside: () => readonly string[];
  readonly notes: () => readonly Note[];
  /** All assumptions that the assertions make. */
  readonly assumptions: () => readonly string[];
  /** Why Envoy may serve this route in the cluster, although it returns an error in this simulation. */
  readonly doubtsAbout: (route: ObjectId | undefined) => readonly string[];
};

function once<Value>(compute: () => Value): () => Value {
  let known: { readonly value: Value } | undefined;
  return () => (known ??= { value: compute() }).value;
}

const isError = ({ severity }: Finding): boolean => severity === "error";

/** Whether a step of the checks has crashed, or had too many objects. */
const isFailure = ({ rule }: Finding): boolean => rule === "internal" || rule === "file";

/**
 * `own` can replace the cluster's objects, for example with those of an earlier version. Pass the `placeholders` of
 * another examination to make both use the same samples.
 */
export function examine(
  cluster: Cluster,
  own: readonly Rendered[] = asWritten(cluster),
  placeholders: readonly string[] = [],
): Examination {
  const { settings } = cluster;
  const {
    strict: _,
    gitops: _o,
    surroundings,
    values,
    accept = [],
    defaultNamespace,
    otherClasses: _c,
    otherGateways: _g,
    ...checkOptions
  } = settings;
  const otherObjects = [...readSurroundings(cluster), ...standInsForOthers(settings)];
  const ownNames = new Set(own.map(({ name }) => name));

  function assemble(objects: readonly Rendered[], namespace = defaultNamespace) {
    const all = [...objects.map((each) => inNamespace(each, namespace)), ...otherObjects];
    const manifests = all.map(({ object }) => object);
    const placed = { ...cluster, settings: { ...settings, ...(namespace && { defaultNamespace: namespace }) } };
    const existing = existingOf(placed, manifests);
    const { rendered, options } = withValues({ rendered: all, options: { ...checkOptions, existing } }, values);
    // The surroundings may have an earlier version of the app's own objects.
    const first = new Map(rendered.toReversed().map((each) => [idOf(each), each]));
    const distinct = rendered.filter((each) => ownNames.has(each.name) || first.get(idOf(each)) === each);
    const isForeign = (each: Rendered) => each.name !== "" && !ownNames.has(first.get(idOf(each))?.name ?? "");
    const copies = contradictionsIn(rendered.filter(isForeign), rendered);
    return { ...withSamples({ rendered: distinct, options }, placeholders), distinct, copies };
  }

  const sampled = assemble(own);
  const { rendered, options } = sampled;
  const servers = createServers(rendered, settings);
  const checked = once(sampled.findings);
  const isOwn = ({ name }: { readonly name: string }) => ownNames.has(name);
  const partial = new Map<number, ReadonlySet<string>>();
  /** Whether the surroundings have this finding with only the first `count` objects of the app. */
  function occursWith(count: number, finding: Finding): boolean {
    const found = partial.get(count) ?? new Set(assemble(own.slice(0, count)).findings().map(contentOf));
    partial.set(count, found);
    return found.has(contentOf(finding));
  }

  function causesOf(finding: Finding): readonly string[] {
    const ids = new Set(finding.message.match(/[A-Z]\w+ [\w.-]+\/[\w.-]*\w/g));
    const named = rendered.filter((each) => isOwn(each) && ids.has(idOf(each)));
    if (named.length > 0 || !checked().includes(finding)) return named.map(({ name }) => name);
    // Bisects for the object with which the finding appears.
    let [without, within] = [0, own.length];
    while (within - without > 1) {
      const middle = Math.floor((without + within) / 2);
      if (occursWith(middle, finding)) within = middle;
      else without = middle;
    }
    return own.slice(without, within).map(({ name }) => name);
  }

  const assumedRouteOf = (finding: Finding) =>
    settings.isComplete === true ? undefined : routeOfOtherTeam(finding, rendered);

  /** What keeps the checks from running. These findings concern the whole app, so they name no object. */
  function checkFailures(): readonly Finding[] {
    const warning = { severity: "warning", name: "", field: "" } as const;
    const contradictions = sampled.copies
      .filter((copy) => !accept.includes(idOf(copy)))
      .map((copy) => ({
        ...warning,
        rule: "duplicate-object",
        message: `${idOf(copy)} is in the surroundings twice, and only the first copy is checked; the copies are ${[sampled.distinct.find((each) => idOf(each) === idOf(copy))?.name, copy.name].join(" and ").replaceAll("surroundings: ", "")}`,
        hint: "name only this cluster's files, or pass the other app",
      }));
    const failures = checked()
      .filter(isFailure)
      .map(({ message }) => ({ ...warning, rule: "internal", message: `the app was not fully checked: ${message}` }));
    return [...contradictions, ...failures];
  }

  const findings = once(() => {
    const caused = checked()
      .filter((finding) => finding.name !== "" && !isFailure(finding) && (isOwn(finding) || !occursWith(0, finding)))
      .filter((finding) => assumedRouteOf(finding) === undefined)
      .flatMap(servers.judge);
    const places = { own, all: rendered, rootNamespace: settings.rootNamespace ?? "gatewright-system" };
    const judged =
      defaultNamespace === undefined
        ? withoutNamespaceErrors(caused, places, (namespace) => assemble(own, namespace).findings())
        : caused;
    const isServed = rendered.some((each) => /^Gateway$|Route$/.test(each.object.kind) && !servers.isOfOther(each));
    const canFollow =
      isServed && !checked().some(isFailure) && !caused.some((finding) => isError(finding) && isOwn(finding));
    return [
      ...checkFailures(),
      ...judged,
      ...(canFollow ? bypassedGuards(rendered, options) : []).filter(
        (each) => isOwn(each) || surroundings !== undefined,
      ),
      ...blockedEnvoys(rendered, isOwn, (each) => !servers.isOfOther(each), places.rootNamespace),
      ...(canFollow
        ? gapsOfSharedRoutes(
            servers.shared.filter(({ route }) => isOwn(route)),
            sampled,
          )
        : []),
    ];
  });

  const outside = once(() => {
    const present = new Set(rendered.map(idOf));
    const used = new Set(
      cluster.objects
        .flatMap((object) => resolutionOf(object).uses)
        .filter(({ origin }) => !origin?.isProduct)
        .map(({ kind }) => kind),
    );
    const made = new Set(
      rendered.flatMap(({ object }) => productOf(object) ?? []).map(({ kind, name }) => `${kind} ${name}`),
    );
    const ids = (options.existing ?? [])
      .filter(({ kind, name }) => used.has(kind) && !made.has(`${kind} ${name}`) && !present.has(`${kind} ${name}`))
      .map(({ kind, namespace, name }) =>
        /^(GatewayClass|ClusterTrustBundle|Namespace)$/.test(kind) ? `${kind} ${name}` : `${kind} ${namespace}/${name}`,
      );
    return [...new Set(ids)].filter((id) => !present.has(id) && !sampled.late.includes(`the data of ${id}`));
  });

  const listed = (rule: string, items: readonly string[], text: (list: string) => string): readonly Note[] =>
    items.length === 0 ? [] : [{ rule, message: text([...new Set(items)].join(", ")) }];
  const namesOf = (some: readonly { readonly name: string }[]) => some.map(({ name }) => name);
  const invalid = () =>
    checked().filter(
      (each) => isError(each) && /^(schema|cel|metadata|unknown-field|unserved-version)$/.test(each.rule),
    );

  const unchecked = once((): readonly Note[] => [
    ...listed(
      "late-value",
      sampled.late,
      (list) => `what depends on these late values is not checked: ${list}; the setting \`values\` can give them`,
    ),
    ...listed(
      "other-controller",
      namesOf(
        rendered.filter((each) => isOwn(each) && /^Gateway$|Route$/.test(each.object.kind) && servers.isOfOther(each)),
      ),
      (list) => `another controller serves these, so they are checked only against their schemas: ${list}`,
    ),
    ...listed(
      "surroundings",
      namesOf(invalid().filter((each) => !isOwn(each) && each.name !== "")),
      (list) => `these have invalid objects, which are left out: ${list}`,
    ),
  ]);
  const assumed = () =>
    listed(
      "surroundings",
      [
        ...outside(),
        ...checked()
          .filter(isOwn)
          .flatMap((finding) => assumedRouteOf(finding) ?? []),
      ],
      (list) => `these are neither in the app nor in its surroundings, and are assumed to exist and be valid: ${list}`,
    );
  const hasClass = rendered.some((each) => each.object.kind === "GatewayClass" && !servers.isOfOther(each));

  return {
    cluster,
    unsettled: {
      rendered: [...sampled.distinct, ...sampled.copies],
      options: { ...options, accept, samples: sampled.samples },
    },
    placeholders: sampled.placeholders,
    rendered,
    options,
    findings,
    causesOf,
    outside,
    // An app without surroundings has declared each of these objects itself, and needs no reminder.
    notes: () => [...unchecked(), ...(surroundings === undefined ? [] : assumed())],
    assumptions: () => [
      ...[...unchecked(), ...assumed()].map(({ message }) => message),
      ...(outside().some((id) => id.startsWith("Gateway "))
        ? [
            "a Gateway outside of the app serves HTTP on port 80 and HTTPS on port 443, admits every route, and has no guards",
          ]
        : []),
      ...(hasClass
        ? []
        : [
            "the GatewayClass is neither in the app nor in its surroundings, and is assumed to have the default settings",
          ]),
      ...listed("", namesOf(invalid().filter(isOwn)), (list) => `these are invalid, and are left out: ${list}`).map(
        ({ message }) => message,
      ),
    ],
    doubtsAbout: (route) => {
      const id = route && `${route.kind} ${route.namespace}/${route.name}`;
      const routes = new Map(
        rendered.filter(({ object }) => object.kind.endsWith("Route")).map((each) => [each.name, idOf(each)]),
      );
      // Such an error is downgraded to a warning only if the settings of the class are unknown.
      const refused = checked().filter(
        (each) => !isError(each) && each.rule === "NotAllowed" && (routes.get(each.name) ?? id) === id,
      );
      return [...new Set(namesOf(refused))].map(
        (name) =>
          `the request passes if the settings of the GatewayClass allow what ${name} uses; add the class and its MeshConfig to the setting \`surroundings\``,
      );
    },
  };
}
