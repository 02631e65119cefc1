// The requests that wait at a place.
import assert from "node:assert/strict";
import type { Clients, Outcome, Sent } from "./clients.ts";
import { calleeCluster } from "./code.ts";
import { type Door, type Place, traitsOf } from "./places.ts";
import type { Protocol } from "./proxy.ts";

export type Visit = Sent & {
  readonly place: Place;
  readonly door: Door;
  /** It lacks what its guard asks for. */
  readonly isStranger: boolean;
  /** The client leaves after the edits. */
  readonly leaves: boolean;
};

/** The one that leaves is first, so a cache asks the backend for it, and the next has to take over. */
const visitors = [
  { door: "checked", isStranger: false, leaves: true },
  { door: "checked", isStranger: false, leaves: false },
  { door: "checked", isStranger: true, leaves: false },
  { door: "plain", isStranger: false, leaves: false },
  { door: "plain", isStranger: true, leaves: false },
  { door: "open", isStranger: false, leaves: false },
] as const;

const known = { "x-known": "1" };
const allowed = { ...known, "x-pass": "1" };

const cookiesOf = (outcome: Outcome) =>
  outcome.kind === "response" ? (outcome.headers["set-cookie"] ?? []).map((line) => line.split(";")[0] ?? "") : [];

/** Logs in, and returns the cookie with the refresh token. A request with only that cookie waits for a token call. */
async function logIn(clients: Clients, protocol: Protocol): Promise<string> {
  const headers = { ...allowed, accept: "text/html", "sec-fetch-mode": "navigate" };
  const first = await clients.send({ protocol, path: "/login/plain/first", headers }).ended;
  assert.ok(first.kind === "response" && first.headers.location, `no login: ${JSON.stringify(first)}`);
  const back = new URL((await fetch(first.headers.location, { redirect: "manual" })).headers.get("location") ?? "");
  const cookie = cookiesOf(first).join("; ");
  const second = await clients.send({ protocol, path: back.pathname + back.search, headers: { ...headers, cookie } })
    .ended;
  return (
    cookiesOf(second).find((each) => /^[^=]*refresh/i.test(each)) ??
    assert.fail(`no session: ${JSON.stringify(second)}`)
  );
}

async function headersAt(place: Place, clients: Clients, protocol: Protocol): Promise<Record<string, string>> {
  if (place === "login") return { cookie: await logIn(clients, protocol) };
  if (place === "script") return { "x-script-calls": "1" };
  return place === "plugin" ? { "x-plugin-calls": calleeCluster } : {};
}

/** `tag` makes the paths unique. */
export async function visitsAt(place: Place, tag: string, clients: Clients): Promise<readonly Visit[]> {
  const { uploads, isShared } = traitsOf(place);
  const kind = place === "websocket" ? place : uploads && "upload";
  const visits: Visit[] = [];
  for (const protocol of place === "websocket" ? (["HTTP/1.1"] as const) : (["HTTP/1.1", "HTTP/2"] as const)) {
    const own = await headersAt(place, clients, protocol);
    for (const { door, isStranger, leaves } of visitors) {
      const path = `/${place}/${door}/${tag}-${isShared && !isStranger ? "shared" : visits.length}`;
      const headers = { ...own, ...(door !== "open" && (isStranger ? known : allowed)) };
      visits.push({ place, door, isStranger, leaves, protocol, path, headers, kind });
    }
  }
  return visits;
}

/** A request that waits nowhere, or at `/clock` until the timers have fired. */
export const passerBy = (path: "/quick" | "/clock", protocol: Protocol): Sent => ({ protocol, path, headers: known });
