// The state that all steps of converting ingress-nginx share, and how they report a setting in the import's notes.
import type { HTTPFilterSpec, LoggedRoute } from "@gatewright/crd-types/config/v1";
import type { HTTPRouteFilter, HTTPRouteRule } from "@gatewright/crd-types/gateway/v1";
import type { DatabaseKind } from "../../../core/envoy-facts/index.ts";
import type { Channel } from "../../../inspect/check/index.ts";
import { type NginxConfig, type NginxLocation, type NginxServer, oldestWithAnnotation } from "../nginx/servers.ts";
import {
  blockedChoices,
  denyChoice,
  type ImportNotes,
  type KnownDifference,
  type NoteSubject,
} from "../report/notes.ts";
import type { ImportOutput } from "./output.ts";

export type ConvertOptions = {
  readonly channel: Channel;
  readonly tidy: boolean;
  readonly gatewayNamespace: string;
  readonly rootNamespace: string;
  readonly controllerName: string;
};

/** The conversion of one IngressClass. */
export type NginxConversion = NginxConfig & {
  readonly options: ConvertOptions;
  readonly notes: ImportNotes;
  readonly output: ImportOutput;
  /** What the GatewayClass must allow or have. */
  readonly needs: Set<"fault" | "unverified TLS" | DatabaseKind>;
  /** Locations that return 403, because something that they need cannot be imported. */
  readonly closed: Set<NginxLocation>;
  /** The routes of the Ingresses that switch the access log off. */
  readonly unlogged: LoggedRoute[];
};

export type LocationScope = NginxConversion & { readonly server: NginxServer; readonly location: NginxLocation };

/** A filter of the Gateway API, or the spec of an HTTPFilter. `purpose` becomes part of that HTTPFilter's name. */
export type ConvertedFilter = HTTPRouteFilter | { readonly purpose: string; readonly spec: HTTPFilterSpec };

/** A rule without its matches. */
export type RuleBody = Omit<HTTPRouteRule, "filters" | "matches"> & { readonly filters: readonly ConvertedFilter[] };

/** The subject of a note: the Ingress or the ConfigMap that has the setting. */
export function noteSubject(
  { server, location: { settings }, controller }: LocationScope,
  topic: string,
  difference?: KnownDifference,
): NoteSubject {
  const rest = { hosts: [server.host], ...(difference && { difference }) };
  const owner = /^(?:server-snippet|app-root|auth-tls-)/.test(topic) ? oldestWithAnnotation(server, topic) : settings;
  const key = owner?.own.has(topic)
    ? undefined
    : [topic, `global-${topic}`].find((each) => controller.config.has(each));
  return key === undefined
    ? { source: (owner ?? settings).ingress, topic, ...rest }
    : { source: controller.configMap, topic: key, ...rest };
}

/** Reports a setting that cannot be imported. Returns the user's choice, or else makes the location return 403. */
export function blockLocation(
  scope: LocationScope,
  topic: string,
  why: string,
  choices: Readonly<Record<string, string>> = blockedChoices,
): string | undefined {
  const { notes, closed, location } = scope;
  const answer = notes.ask(noteSubject(scope, topic), why, { ...denyChoice, ...choices }, "blocked");
  if (answer === "open") notes.add(noteSubject(scope, topic, "left-out"), "differs", "requests are served without it");
  if (answer !== undefined && answer !== "deny") return answer;
  closed.add(location);
  notes.add(noteSubject(scope, topic, "blocked"), "differs", "its paths return 403");
  return undefined;
}

/** Formats seconds as a duration of the Gateway API, which has at most five digits for each unit. */
export const formatSeconds = (seconds: number): string =>
  seconds < 100_000 ? `${seconds}s` : `${Math.min(99_999, Math.ceil(seconds / 3600))}h`;

export const chunked = <T>(items: readonly T[], size: number): T[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, index) => items.slice(index * size, (index + 1) * size));
