// Turns access logs of the controller into probes. https://kubernetes.github.io/ingress-nginx/user-guide/nginx-configuration/log-format/
import type { Backend } from "../nginx/ingress.ts";
import { findLocation } from "../nginx/locations.ts";
import { type Location, resolvePort, type Server, type Site } from "../nginx/servers.ts";
import { formatBackend, normalizedPath, predict } from "./model.ts";
import { admittedProbe } from "./probes.ts";
import type { Expectation, Probe } from "./proof.ts";

export type LogEntry = {
  readonly method: string;
  /** The path without the query, which can have credentials and does not affect routing. */
  readonly path: string;
  readonly status: string;
  /** The backend, as nginx logs it: `namespace-service-port`. */
  readonly upstream: string;
  readonly wasForwarded: boolean;
};

const format =
  /\] "([A-Z]+) (\/[!#->@-~]*)(?:\?[^\s"]*)? HTTP\/[\d.]+" (\d{3}) \d+ "[^"]*" "[^"]*" \d+ [\d.]+ \[([^\]\s]*)\] (?:\[[^\]\s]*\] )?(\S+)/;

export function parseLogLine(line: string): LogEntry | undefined {
  const [, method, path = "", status = "", upstream = "", endpoint] = format.exec(line) ?? [];
  return method === undefined ? undefined : { method, path, status, upstream, wasForwarded: endpoint !== "-" };
}

export type LoggedCase = {
  readonly probe: Probe;
  readonly expected: Expectation;
  readonly server: Server;
  readonly location: Location;
};

/** Returns a function that gives the probe for an entry, or why there is none. */
export function createReplay(site: Site, servers: readonly Server[]): (entry: LogEntry) => LoggedCase | string {
  const nameOf = ({ namespace, name, port }: Backend) => `${namespace}-${name}-${port}`;
  const uses = servers.flatMap((server) =>
    server.members
      .flatMap(({ ingress }) => [
        ingress.defaultBackend,
        ...ingress.rules.flatMap(({ paths }) => paths.map(({ backend }) => backend)),
      ])
      .flatMap((backend) =>
        backend ? { server, name: nameOf(backend), service: formatBackend(resolvePort(backend, site.controller)) } : [],
      ),
  );
  const byUpstream = Map.groupBy(uses, ({ name }) => name);

  return (entry) => {
    const { method, path, upstream } = entry;
    if (method !== "GET" && method !== "HEAD") return "not GET or HEAD";
    const isDefault = upstream === "upstream-default-backend";
    const only = isDefault && servers.length === 1 ? servers.map((server) => ({ server, service: "" })) : [];
    const candidates = (byUpstream.get(upstream) ?? only).map((use) => ({
      ...use,
      location: findLocation(use.server, normalizedPath(path)),
    }));
    const {
      server,
      location,
      service = "",
    } = candidates.find((each) => each.location?.backend && formatBackend(each.location.backend) === each.service) ??
    candidates[0] ??
    {};
    if (server === undefined || location === undefined) return "no imported host has their upstream";
    const probe = { ...admittedProbe(site, server, location, path), method };
    if (!entry.wasForwarded) return ownAnswer(site, { server, location, probe, expected: { status: entry.status } });
    const services = [service, ...(location.canary ? [formatBackend(location.canary.backend)] : [])];
    return {
      server,
      location,
      probe,
      expected:
        isDefault && !location.backend ? { status: "404" } : { status: "200", ...(service && { service: services }) },
    };
  };
}

/**
 * Chooses the probe for a logged request that nginx answered itself. The log has neither the scheme nor the
 * credentials, so this takes the variant of the probe for which `predict` gives the logged status.
 */
function ownAnswer(site: Site, logged: LoggedCase): LoggedCase | string {
  const { probe, expected } = logged;
  const variants: readonly Probe[] = [
    probe,
    { ...probe, scheme: "http" },
    { ...probe, headers: {} },
    { ...probe, address: "203.0.113.9" },
  ];
  const fitting = variants.find((variant) => predict(site, variant).expected["status"] === expected["status"]);
  if (fitting === undefined && !/^(?:30.|401)$/.test(String(expected["status"])))
    return "their status depends on load or on headers";
  return { ...logged, probe: fitting ?? probe };
}
