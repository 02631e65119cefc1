// Random hosts that two teams share behind a platform's listener, and the requests of honest clients.
import type { Dice } from "../support/features.ts";

export const logins = ["basicAuth", "apiKeyAuth", "forwardAuth"] as const;
export type Login = (typeof logins)[number];

export type Path = { readonly type: "PathPrefix" | "Exact" | "RegularExpression"; readonly value: string };
export type Match = { readonly path: Path; readonly method?: string };

/** `routes` has the names of rules, since each rule is a route of its own. */
export type Exception = {
  readonly path?: Path;
  readonly methods?: readonly string[];
  readonly routes?: readonly string[];
  readonly isOfHost?: true;
};

export type Guard = { readonly namespace: string; readonly login: Login; readonly except: readonly Exception[] };

/** Each is `namespace/name:port`. The namespace `other` may use the Service `shared`. */
export const backends = ["shop/app:80", "shop/app:81", "shop/shared:80", "blog/app:80", "other/app:80"] as const;

export type Rule = {
  readonly name: string;
  readonly namespace: string;
  readonly match: Match;
  readonly guard?: Guard;
  /** A backend, or the status of a fixed answer. */
  readonly to: string | number;
  /** `path` replaces a prefix, or else the whole path. */
  readonly rewrite?: { readonly path?: string; readonly hostname?: string };
  /** A filter that refuses none of our requests. */
  readonly extra?: "limit" | "script" | "retry";
};

export type Request = {
  readonly method: string;
  readonly path: string;
  readonly query: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Which credentials the client has: those that its rule asks for, all, or none. */
  readonly has: "needed" | "all" | "none";
};

export type Host = { readonly guard?: Guard; readonly rules: readonly Rule[] };

const pathsOf = (type: Path["type"], values: string) => values.split(" ").map((value): Path => ({ type, value }));
const prefixes = pathsOf("PathPrefix", "/admin /admin/help /api /api/hooks /dav /de /hooks");
const exacts = pathsOf("Exact", "/admin/users /api/login /hooks/github");
const regexes = pathsOf("RegularExpression", String.raw`/admin/[a-z]+ /[A-Z]{2,10}(/.*)? /(api|dav)/.* /.*\.css`);
export const root: Path = { type: "PathPrefix", value: "/" };

export const times = <T>(count: number, draw: (index: number) => T): readonly T[] =>
  Array.from({ length: count }, (_, index) => draw(index));

export const drawMatch = ({ pick, chance }: Dice): Match => ({
  path: pick(pick([prefixes, prefixes, prefixes, prefixes, exacts, regexes])),
  ...(chance(0.15) && { method: pick(["POST", "DELETE"]) }),
});

export function drawRewrite({ pick, chance }: Dice, { path }: Match): Pick<Rule, "rewrite"> {
  if (!chance(/^\/(?:de|hooks)/.test(path.value) ? 0.8 : 0.1)) return {};
  const hostname = "inner.test";
  if (path.type === "RegularExpression" || path.value === "/") return { rewrite: { hostname } };
  return { rewrite: { path: pick(["/", "/", "/api", "/api/hooks", "/webhook"]), ...(chance(0.15) && { hostname }) } };
}

export function drawHost(dice: Dice): Host {
  const { pick, chance } = dice;
  const ofListener = pick(logins);
  const byRequest = (): Exception =>
    pick([{ path: pick(prefixes) }, { path: pick(prefixes) }, { path: pick(exacts) }, { methods: ["POST"] }]);
  const guards = ["shop", "blog"].flatMap((namespace) =>
    logins
      .filter((login) => login !== ofListener)
      .map((login): Guard => ({ namespace, login, except: chance(0.3) ? [byRequest()] : [] })),
  );
  const matches = [...(chance(0.85) ? [{ path: root }] : []), ...times(pick([1, 2, 3, 4]), () => drawMatch(dice))];
  const distinct = new Map(matches.map((match) => [JSON.stringify(match), match]));
  const rules = [...distinct.values()].map((match, index): Rule => {
    const namespace = chance(0.15) ? "blog" : "shop";
    const own = { name: `r${index}`, namespace, match };
    if (match.path !== root && chance(0.1)) return { ...own, to: pick([403, 404, 410]) };
    return {
      ...own,
      to: namespace === "shop" && chance(0.2) ? pick(backends.slice(1, 3)) : `${namespace}/app:80`,
      ...(chance(match.path === root ? 0.2 : 0.45) && {
        guard: pick(guards.filter((each) => each.namespace === namespace)),
      }),
      ...drawRewrite(dice, match),
      ...(chance(0.2) && { extra: pick(["limit", "script", "retry"] as const) }),
    };
  });
  if (chance(0.55)) return { rules };
  const byRoute = () => ({ routes: [pick(rules).name] });
  const except = pick<() => readonly Exception[]>([
    () => [],
    () => [byRequest()],
    () => [byRoute()],
    () => [byRoute(), byRoute(), byRequest()],
    () => [pick([{ isOfHost: true }, { routes: rules.map(({ name }) => name) }])],
  ])();
  return { guard: { namespace: "team-a", login: ofListener, except }, rules };
}

const pages = `/ /about /admin /admin/users /admin/help /admin/help/faq /api/login /api/items /api/hooks/push /dav/notes
  /hooks/github /NYSE/today /admin/site.css`.split(/\s+/);

const below = (rest: string) => (path: string) => path.replace(/\/?$/, rest);

/** None of them makes a dot segment, however often a backend decodes it. */
const spellings: readonly ((path: string) => string)[] = [
  (path) => path.replace(/[a-z]/, (letter) => letter.toUpperCase()),
  (path) => path.toUpperCase(),
  (path) => path.replace(/\w+/, "$&;v=1"),
  (path) => `${path};jsessionid=1`,
  ...["/Invoice%20%2312.pdf", "/feature%2Fx", "/50%25.png", "/a//b"].map(below),
];

export function drawRequest({ pick, chance }: Dice, { rules }: Host): Request {
  const { path } = pick(rules).match;
  const start = path.type === "RegularExpression" || chance(0.4) ? "" : path.value.replace(/\/$/, "");
  const page = start !== "" && chance(0.3) ? start : start + pick(pages);
  const overrides = chance(0.2);
  return {
    method: overrides ? "POST" : pick(["GET", "GET", "GET", "POST", "DELETE"]),
    path: chance(0.5) ? pick(spellings)(page) : page,
    query: pick(["", "", "?next=/admin;x%2F"]),
    headers: {
      ...(overrides && { [pick(["x-http-method-override", "x-http-method"])]: pick(["DELETE", "PUT"]) }),
      ...(chance(0.1) && { "x-original-url": "/about" }),
      ...(chance(0.2) && { authorization: `Basic ${btoa("rabbit:carrot")}` }),
    },
    has: pick(["needed", "needed", "needed", "all", "none"] as const),
  };
}
