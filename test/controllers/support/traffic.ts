// Requests to the example `production` while a controller works.
import assert from "node:assert/strict";
import type { Lab } from "../../lab/index.ts";
import { poll } from "../../support/wait.ts";
import { startVisitors, type Visit, type Visitor, type Visits } from "../../support/visitors.ts";

export const patienceMs = 180_000;
export const login = { authorization: `Basic ${btoa("admin:secret")}` };

type Headers = Visitor["headers"];

export type Site = {
  readonly address: string;
  /** The defaults are those of the example. */
  readonly host?: string;
  readonly ports?: readonly [http: number, https: number];
  /** The headers of each visitor of HTTPS. A `user` gets through, and a `stranger` must not. */
  readonly visitors?: Readonly<Record<`${"user" | "stranger"}${string}`, Headers>>;
};

const describeVisit = ({ status, service, error }: Visit) => `${status} ${service ?? error ?? ""}`.trim();

/** The distinct answers, such as `200 app`, sorted. */
export const answersOf = (visits: readonly Visit[] = []) => [...new Set(visits.map(describeVisit))].toSorted();

/** Each visitor sends up to ten requests a second on one connection, and `user, reconnecting` on new ones. */
export function startTraffic(lab: Lab, site: Site) {
  const { address, host = "localhost", ports = [8080, 8443], visitors = { user: login, stranger: {} } } = site;
  const secure = (headers: Headers = {}): Visitor => ({
    url: `https://${address}:${ports[1]}/`,
    headers: { host, ...headers },
    pauseMs: 100,
  });
  const all = {
    ...Object.fromEntries(Object.entries(visitors).map(([name, headers]) => [name, secure(headers)])),
    "user, reconnecting": { ...secure(visitors["user"]), reconnects: true },
    "plain HTTP": { ...secure(), url: `http://${address}:${ports[0]}/` },
  };
  const running = startVisitors(lab.inside, all);
  let seen: Visits = {};

  async function take(): Promise<Visits> {
    const visits = await running.take();
    for (const [name, each] of Object.entries(visits)) (seen[name] ??= []).push(...each);
    return visits;
  }

  /** Waits until the last ten requests of each of these visitors have exactly that answer. */
  async function settles(expected: Readonly<Record<string, string>>): Promise<void> {
    await take();
    const starts = new Map(Object.keys(expected).map((name) => [name, seen[name]?.length ?? 0]));
    const ask = async () => {
      await take();
      const last = [...starts].map(([name, start]) => [name, seen[name]?.slice(start).slice(-10) ?? []] as const);
      assert.deepEqual(Object.fromEntries(last.map(([name, each]) => [name, answersOf(each).join()])), expected);
      return last.every(([, each]) => each.length === 10) || undefined;
    };
    await poll(JSON.stringify(expected), ask, patienceMs);
  }

  /** Returns the visits during some work, and prints the users' failures. No stranger may pass, and plain HTTP must redirect. */
  async function during(what: string, work: () => Promise<unknown>) {
    await take();
    seen = {};
    await work();
    await take();
    const of = (prefix: string) =>
      Object.entries(seen).flatMap(([name, each]) => (name.startsWith(prefix) ? each : []));
    const [users, strangers] = [of("user"), of("stranger")];
    const failed = users.filter(({ status }) => status !== 200);
    const causes = answersOf(failed).join(", ");
    process.stderr.write(
      `${what}: ${failed.length} of ${users.length} requests of users failed (${causes || "none"})\n`,
    );
    assert.deepEqual(Object.keys(seen).toSorted(), Object.keys(all).toSorted());
    assert.deepEqual(answersOf(strangers.filter(({ status }) => ![0, 401, 500].includes(status))), []);
    assert.deepEqual(answersOf(seen["plain HTTP"]), ["308"]);
    return { visits: seen, users: answersOf(users), strangers: answersOf(strangers) };
  }

  return {
    during,
    settles,
    /** Waits until the users get this version of the application, and the others their refusal. */
    serves: (service: string) => {
      const expected = (name: string) => (name.startsWith("user") ? `200 ${service}` : "401");
      return settles({
        ...Object.fromEntries(Object.keys(all).map((name) => [name, expected(name)])),
        "plain HTTP": "308",
      });
    },
    [Symbol.dispose]: running[Symbol.dispose],
  };
}

export type Traffic = ReturnType<typeof startTraffic>;
