// The judge: what the Gateway API and the manual say must happen to a request. It imports nothing from the product.
import { unescape } from "node:querystring";
import {
  type Exception,
  type Guard,
  type Host,
  type Login,
  logins,
  type Match,
  type Path,
  type Request,
  root,
  type Rule,
} from "./hosts.ts";

/** With `isReading`, a class of lower-case letters also takes capitals. */
type Asked = Pick<Request, "method" | "path"> & { readonly isReading?: boolean };

const isBelow = (path: string, prefix: string) => prefix === "/" || `${path}/`.startsWith(`${prefix}/`);

const takesPath = ({ type, value }: Path, path: string): boolean =>
  type === "PathPrefix"
    ? isBelow(path, value)
    : type === "Exact"
      ? path === value
      : new RegExp(`^(?:${value})$`).test(path);

export const takes = ({ path, method }: Match, asked: Asked): boolean =>
  takesPath(asked.isReading ? { ...path, value: path.value.replace("[a-z]", "[a-zA-Z]") } : path, asked.path) &&
  (method ?? asked.method) === asked.method;

/** The match with the higher rank wins. */
export const rankOf = ({ path, method }: Match): number =>
  ["PathPrefix", "RegularExpression", "Exact"].indexOf(path.type) * 1_000 + path.value.length * 2 + (method ? 1 : 0);

export const ruleFor = (rules: readonly Rule[], asked: Asked): Rule | undefined =>
  rules.filter(({ match }) => takes(match, asked)).toSorted((a, b) => rankOf(b.match) - rankOf(a.match))[0];

const excepts = ({ path, methods, routes }: Exception, rule: Rule, asked: Asked): boolean =>
  (!path || takesPath(path, asked.path)) &&
  (methods?.includes(asked.method) ?? true) &&
  (routes?.includes(rule.name) ?? true);

const attachedTo = (host: Host, rule: Rule) => [host.guard, rule.guard].filter((each) => each !== undefined);

const isExcepted = ({ except }: Guard, { name }: Rule) => except.some(({ routes }) => routes?.includes(name));

const guardsOn = (host: Host, rule: Rule, asked: Asked): readonly Guard[] =>
  attachedTo(host, rule).filter(({ except }) => !except.some((each) => excepts(each, rule, asked)));

export function credentialsOf(host: Host, request: Request): readonly Login[] {
  const rule = ruleFor(host.rules, request);
  if (request.has === "all") return logins;
  return rule && request.has === "needed" ? guardsOn(host, rule, request).map(({ login }) => login) : [];
}

const replacePrefix = (path: string, from: string, to: string) =>
  to.replace(/\/$/, "") + path.slice(from.replace(/\/$/, "").length) || "/";

function rewritten({ match, rewrite }: Rule, path: string): string {
  if (rewrite?.path === undefined) return path;
  return match.path.type === "Exact" ? rewrite.path : replacePrefix(path, match.path.value, rewrite.path);
}

const withoutParameters = (path: string) => path.replaceAll(/;[^/]*/g, "");
const decoded = (path: string) => unescape(path).replaceAll(/\/+/g, "/");

/** The paths that a backend may see in this one, if it heeds case. */
const plainForms = (path: string) =>
  [path, withoutParameters(path)].flatMap((each) => [each, decoded(each), decoded(each).replace(/[?#].*/, "")]);

/** A backend may ignore case in the path at which a part is mounted, and heed it below. */
const casesOf = (path: string) =>
  [...path.matchAll(/\/|$/g)].map(({ index }) => path.slice(0, index).toLowerCase() + path.slice(index));

const methodsOf = ({ method, headers }: Request) =>
  [method, headers["x-http-method-override"], headers["x-http-method"]].filter((each) => each !== undefined);

const isDenial = ({ to }: Rule) => to === 403 || to === 404;

/** Where a rule's requests start at the backend. */
const startOf = ({ match, rewrite }: Rule) => rewrite?.path ?? match.path.value;

/** Whether the rule rewrites to a mere part of the other's paths, which its author has thus opened. */
const opensPartOf = (own: Rule, other: Rule) =>
  other.match.path.type === "PathPrefix" && startOf(own) !== startOf(other) && isBelow(startOf(own), startOf(other));

/** Another way to understand a request, with the rule that would take it. */
type Reading = Asked & { readonly rule: Rule };

/** All readings that may count. A rule for another backend does not have to hide a guarded one. */
function possibleReadings({ rules }: Host, own: Rule, request: Request): readonly Reading[] {
  const ofTeam = rules.filter(({ namespace }) => namespace === own.namespace);
  const ofBackend = ofTeam.filter((each) => each.to === own.to || isDenial(each));
  const among = (rivals: readonly Rule[], path: string) =>
    methodsOf(request).flatMap((method) =>
      [false, true]
        .flatMap((isReading) => ruleFor(rivals, { method, path, isReading }) ?? [])
        .map((rule) => ({ method, path, rule })),
    );
  // An open regex opens only the paths that it matches as sent, and a rewrite none of those that it replaces.
  const withoutOpenings = (rivals: readonly Rule[]) => {
    const plain = rivals.filter(({ match }) => match.path.type !== "RegularExpression");
    return [plain, plain.filter(({ rewrite }) => !rewrite?.path)];
  };
  const readingsOf = (sent: string) =>
    plainForms(sent).flatMap((form) =>
      casesOf(form).flatMap((path) =>
        (form === sent ? [ofBackend] : [ofBackend, ofTeam]).flatMap((rivals) => [
          ...among(rivals, path),
          ...(path === request.path ? [] : withoutOpenings(rivals).flatMap((fewer) => among(fewer, path))),
        ]),
      ),
    );
  const direct = [
    ...readingsOf(request.path),
    ...methodsOf(request).map((method) => ({ ...request, method, rule: own })),
  ];
  if (own.rewrite?.path === undefined) return direct;
  // The client could have asked for the rewritten path directly, or through another rule's rewrite.
  const atBackend = rewritten(own, request.path);
  const otherWays = ofBackend.flatMap(({ match, rewrite }) =>
    rewrite?.path !== undefined && plainForms(atBackend).some((path) => isBelow(path.toLowerCase(), rewrite.path ?? ""))
      ? [match.path.type === "Exact" ? match.path.value : replacePrefix(atBackend, rewrite.path, match.path.value)]
      : [],
  );
  const detours = [atBackend, ...otherWays].flatMap(readingsOf).filter(({ rule }) => !opensPartOf(own, rule));
  return [...direct, ...detours];
}

/** Whether a third rule has opened this part of a guarded rule, so that anybody can get the same page through it. */
function isOpenedElsewhere(host: Host, own: Rule, { method, path, rule }: Reading): boolean {
  return host.rules.some((each) => {
    const [{ type, value }, start] = [each.match.path, startOf(each)];
    if (each === own || each.to !== own.to || !opensPartOf(each, rule) || !takesPath({ type, value: start }, path))
      return false;
    const way = { method, path: type === "Exact" ? value : replacePrefix(path, start, value) };
    return each.rewrite?.path && ruleFor(host.rules, way) === each && attachedTo(host, each).length === 0;
  });
}

/** The readings that count beyond doubt: those for which the host itself has a plain way to the same backend. */
function certainReadings(host: Host, own: Rule, request: Request): readonly Reading[] {
  const [{ rules }, { path: sent }] = [host, request];
  const atBackend = rewritten(own, sent);
  // The author of a match with capitals tells cases apart, also for the requests that a rewrite leads to that match.
  const direct = ruleFor(rules, { method: request.method, path: atBackend });
  const hasCapitals = [own, direct].some((each) => each?.to === own.to && /[A-Z]/.test(each.match.path.value));
  const lowerCase = hasCapitals ? [] : [atBackend.toLowerCase()];
  return [atBackend, withoutParameters(atBackend), ...lowerCase].flatMap((path) =>
    methodsOf(request).flatMap((method) => {
      const rule = ruleFor(rules, { method, path });
      if (rule?.to !== own.to || rule.rewrite) return [];
      const isCovered =
        own.match.path.type === "PathPrefix" &&
        rule.match.path.type !== "RegularExpression" &&
        isBelow(startOf(rule), startOf(own));
      // Two different logins are two ways in.
      const hasOwnLogin = attachedTo(host, own).some(
        (each) => each === own.guard || (!isExcepted(each, own) && isExcepted(each, rule)),
      );
      const reading = { method, path, rule };
      if (own.rewrite?.path === undefined) return [reading];
      return isCovered && !hasOwnLogin && !isOpenedElsewhere(host, own, reading) ? [reading] : [];
    }),
  );
}

/** An exception that names a part of a rule's paths still holds if the rule replaces its prefix. */
const exceptsPart = ({ except }: Guard, own: Rule, request: Request) =>
  own.rewrite?.path !== undefined &&
  except.some((each) => each.path && !isBelow(own.match.path.value, each.path.value) && excepts(each, own, request));

/** A guard ignores an exception by path or host on a rule that rewrites, unless the result is safe. */
const mayIgnoreException = ({ except }: Guard, { rewrite }: Rule) =>
  rewrite !== undefined && except.some(({ path, isOfHost }) => path ?? (isOfHost && rewrite.hostname));

/** Whether a browser may have got this password from a prompt of the guard: for a rule, or for a path that no rule takes. */
function mayBeOf(guard: Guard, { rules }: Host, isOfUser: boolean): boolean {
  const hasRest = !rules.some(({ match }) => match.path === root && !match.method);
  const isAsked = rules.some((each) => !isExcepted(guard, each));
  return !guard.except.some(({ isOfHost }) => isOfHost) && (isAsked || (hasRest && isOfUser));
}

/** Whether a rewriting rule can surely run all guards of its backend: the listener's, or one login that ignores the path. */
function canGuardRewrite({ guard, rules }: Host, own: Rule, request: Request): boolean {
  const others = rules.filter((each) => each !== own && (each.to === own.to || isDenial(each)));
  const guards = new Set(others.flatMap((each) => each.guard ?? []));
  const canLend = ({ guard: its, extra }: Rule) =>
    !its || (its.login !== "forwardAuth" && its.except.length === 0 && extra !== "script");
  return (
    own.rewrite?.path !== undefined &&
    /^[a-z/.]+$/.test(request.path) &&
    methodsOf(request).length === 1 &&
    !others.some(isDenial) &&
    (guards.size === 0 || (guards.size === 1 && !(guard ?? own.guard ?? own.extra) && others.every(canLend)))
  );
}

/** `path` is undefined where a rule replaces a prefix that the request spells in another way. */
type Destination = { readonly backend: string | number; readonly path?: string; readonly hostname?: string };

function destinationOf(rule: Rule, { path }: Request): Destination {
  const { to: backend, match, rewrite } = rule;
  const isPathKnown = rewrite?.path === undefined || takesPath(match.path, path);
  return {
    backend,
    ...(isPathKnown && { path: rewritten(rule, path) }),
    ...(rewrite?.hostname && { hostname: rewrite.hostname }),
  };
}

export type Expectation =
  | { readonly kind: "no backend"; readonly why: string }
  | {
      /** It may be refused only if another reading has a guard that its rule lacks. */
      readonly kind: "arrives" | "arrives or is refused";
      /** Its own rule's comes first. Those of such readings may take it instead. */
      readonly destinations: readonly Destination[];
      readonly mayLose: readonly string[];
    };

export function expectationOf(host: Host, request: Request): Expectation {
  const own = ruleFor(host.rules, request);
  if (typeof own?.to !== "string") return { kind: "no backend", why: "no rule forwards it" };
  const has = credentialsOf(host, request);
  const guardsOf = (reading: Reading) => guardsOn(host, reading.rule, reading);
  const asSent = { ...request, rule: own };
  const unmet = [asSent, ...certainReadings(host, own, request)].find((each) =>
    guardsOf(each).some((guard) => !has.includes(guard.login) && !exceptsPart(guard, own, request)),
  );
  if (unmet) return { kind: "no backend", why: `${unmet.method} ${unmet.path} has a guard on ${unmet.rule.name}` };

  const running = guardsOf(asSent);
  const lacked = (guards: readonly Guard[]) => guards.filter((each) => !running.includes(each));
  // An exception goes by the path as the client has spelled it.
  const mayRunOn = (reading: Reading) => [
    // An exception for one method does not hold beside an override.
    ...methodsOf(request).flatMap((method) => guardsOf({ ...reading, method })),
    ...guardsOf({ ...reading, path: request.path }),
    ...attachedTo(host, reading.rule).filter((each) => mayIgnoreException(each, reading.rule)),
  ];
  // Parameters and kept slashes must not lead past a limit either.
  const skipsLimit = ({ rule }: Reading) => rule !== own && rule.extra === "limit" && /;|%2F|\/\//.test(request.path);
  const stricterFor = (rule: Rule, path: string) =>
    possibleReadings(host, rule, { ...request, path }).filter(
      (each) => isDenial(each.rule) || skipsLimit(each) || lacked(mayRunOn(each)).length > 0,
    );
  // A guarded rule that takes the request also rewrites it, and the result has readings of its own.
  const stricter = stricterFor(own, request.path).flatMap((each) => [
    each,
    ...(each.rule.rewrite?.path === undefined ? [] : stricterFor(each.rule, each.path)),
  ]);
  const ignoring = lacked(attachedTo(host, own)).filter((each) => mayIgnoreException(each, own));
  // An open rule can leave other spellings to the guards of one plain rule, which a client with all credentials passes.
  const canRunGuards =
    request.has === "all" &&
    !own.guard &&
    !own.rewrite &&
    own.match.path.type === "PathPrefix" &&
    stricter.every(
      ({ rule, method }) =>
        rule === stricter[0]?.rule &&
        running.every((each) => guardsOf({ ...request, rule }).includes(each)) &&
        rule.to === own.to &&
        !rule.rewrite &&
        method === request.method,
    );
  const canPass = canRunGuards || (request.has === "all" && canGuardRewrite(host, own, request));
  // A guard also removes its credentials from the requests that it excepts.
  const all = [own, ...stricter.map(({ rule }) => rule)].flatMap((rule) => attachedTo(host, rule));
  const hasGuards =
    host.guard ?? host.rules.some((each) => each.namespace === own.namespace && (each.guard ?? isDenial(each)));
  return {
    kind: (stricter.length > 0 && !canPass) || ignoring.length > 0 ? "arrives or is refused" : "arrives",
    destinations: [own, ...stricter.map(({ rule }) => rule)].map((rule) => destinationOf(rule, request)),
    mayLose: [
      ...(all.some(
        (each) =>
          each.login === "basicAuth" && (mayBeOf(each, host, has.includes("basicAuth")) || ignoring.includes(each)),
      )
        ? ["authorization"]
        : []),
      ...(all.some(({ login }) => login === "apiKeyAuth") ? ["x-api-key"] : []),
      ...(hasGuards ? ["x-original-url"] : []),
    ],
  };
}
