// Turns ingress-nginx's access log into probes (test requests) for `gatewright import --prove --log`.
// https://kubernetes.github.io/ingress-nginx/user-guide/nginx-configuration/log-format/
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { getBOMEncoding } from "@gatewright/crd-types/text";
import { fieldOf, messageOf, parseJson, textOf } from "../../../core/lib/index.ts";
import { ImportError } from "../import-error.ts";
import type { IngressBackend } from "../nginx/ingress.ts";
import { findLocation } from "../nginx/locations.ts";
import { type NginxConfig, type NginxLocation, type NginxServer, resolvePort } from "../nginx/servers.ts";
import { formatBackend, normalizedPath, predictNginx } from "./model.ts";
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

const logLinePattern =
  /\] "([A-Z]+) (\/[!#->@-~]*)(?:\?[^\s"]*)? HTTP\/[\d.]+" (\d{3}) \d+ "[^"]*" "[^"]*" \d+ [\d.]+ \[([^\]\s]*)\] (?:\[[^\]\s]*\] )?(\S+)/;

export function parseNginxLogLine(line: string): LogEntry | undefined {
  const [, method, path = "", status = "", upstream = "", endpoint] = logLinePattern.exec(line) ?? [];
  return method === undefined ? undefined : { method, path, status, upstream, wasForwarded: endpoint !== "-" };
}

export type LoggedCase = {
  readonly probe: Probe;
  readonly expected: Expectation;
  readonly server: NginxServer;
  readonly location: NginxLocation;
};

/** Returns a function that gives the probe for an entry, or why there is none. */
export function createLogReplay(
  nginx: NginxConfig,
  servers: readonly NginxServer[],
): (entry: LogEntry) => LoggedCase | string {
  const nameOf = ({ namespace, name, port }: IngressBackend) => `${namespace}-${name}-${port}`;
  const uses = servers.flatMap((server) =>
    server.members
      .flatMap(({ ingress }) => [
        ingress.defaultBackend,
        ...ingress.rules.flatMap(({ paths }) => paths.map(({ backend }) => backend)),
      ])
      .flatMap((backend) =>
        backend
          ? { server, name: nameOf(backend), service: formatBackend(resolvePort(backend, nginx.controller)) }
          : [],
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
    const probe = { ...admittedProbe(nginx, server, location, path), method };
    if (!entry.wasForwarded)
      return probeForLocalReply(nginx, { server, location, probe, expected: { status: entry.status } });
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
 * Chooses the probe for a logged request that nginx did not forward. The log has neither the scheme nor the
 * credentials, so this takes the variant of the probe for which `predictNginx` gives the logged status.
 */
function probeForLocalReply(nginx: NginxConfig, logged: LoggedCase): LoggedCase | string {
  const { probe, expected } = logged;
  const variants: readonly Probe[] = [
    probe,
    { ...probe, scheme: "http" },
    { ...probe, headers: {} },
    { ...probe, address: "203.0.113.9" },
  ];
  const fitting = variants.find((variant) => predictNginx(nginx, variant).expected["status"] === expected["status"]);
  if (fitting === undefined && !/^(?:30.|401)$/.test(String(expected["status"])))
    return "their status depends on load or on headers";
  return { ...logged, probe: fitting ?? probe };
}

/** Streams the lines of a log as a shell, logrotate or Docker has saved it. */
export async function* logLines(file: string): AsyncGenerator<string> {
  const stored = createReadStream(file);
  // The callback can ignore errors, because `pipeline` also passes them to the loop below.
  const bytes = file.endsWith(".gz") ? pipeline(stored, createGunzip(), () => undefined) : stored;
  try {
    for await (const line of createInterface({ input: Readable.from(decodeChunks(bytes)), crlfDelay: Infinity }))
      yield line.startsWith('{"log":') ? textOf(fieldOf(parseJson(line), "log")) : line;
  } catch (error) {
    throw new ImportError(`cannot read ${file}: ${messageOf(error)}`);
  }
}

async function* decodeChunks(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for await (const chunk of chunks) {
    decoder ??= new TextDecoder(getBOMEncoding(chunk) ?? "utf-8");
    yield decoder.decode(chunk, { stream: true });
  }
}
