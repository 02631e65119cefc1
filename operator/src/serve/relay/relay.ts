// The relay sits between the xDS server and one Envoy. It rewrites (converts) responses to name the modules and GeoIP
// databases that this Envoy has. For a missing module it NACKs for a while, and then sends a substitute.
import type { RelayClient, Relayed } from "../ads/index.ts";
import type { DatabaseKind } from "../../core/envoy-facts/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  type Conversion,
  convertResponse,
  encodeNack,
  isSubstituted,
  type ModuleLookup,
  type RelayRejection,
} from "./convert.ts";
import { type EnvoyDatabases, mayHavePlaceholders } from "./geoip.ts";
import type { ModuleReference } from "./reference.ts";
import { readResponseField, typeUrls } from "./response.ts";
import type { ResolveModule } from "./rewrite.ts";

/** Counts responses with modules, by outcome. */
export type ConversionCounters = Record<"success" | "fallback" | "pending" | "invalid", number>;

export const createConversionCounters = (): ConversionCounters => ({ success: 0, fallback: 0, pending: 0, invalid: 0 });

export type ModuleRelay = {
  readonly pass: (framed: Buffer) => Relayed;
  /** The modules that a response names. */
  readonly references: (framed: Buffer) => readonly ModuleReference[];
  /** Resolves when the databases that a response needs have arrived or are late. Undefined if there is nothing to wait for. */
  readonly arrival: (framed: Buffer) => Promise<unknown> | undefined;
  /** Call it when modules or databases have changed: Envoy reconnects if it runs an outdated substitute. */
  readonly refresh: () => void;
};

/** Caches the conversions of each response, which the Envoys of a configuration share. */
const conversionCache = new WeakMap<Buffer, readonly Conversion[]>();

/**
 * How often a response may be postponed for a pending module. With the server's growing delays, that takes about three
 * seconds.
 */
const maxPostponements = 6;

export function createModuleRelay(
  { reconnect }: Pick<RelayClient, "reconnect">,
  resolve: ResolveModule,
  counters: ConversionCounters,
  databases?: EnvoyDatabases,
): ModuleRelay {
  const substitutes = new Map<string, ModuleLookup>();
  const missingDatabases = new Set<DatabaseKind>();
  /** How often in a row the responses of each type have been postponed. */
  const postponements = new Map<string, number>();
  const isCurrent = ({ reference, resolution }: ModuleLookup) => deepEqual(resolve(reference), resolution);

  function reject(rejection: RelayRejection): Relayed {
    counters[rejection.kind]++;
    return { kind: "reject", request: encodeNack(rejection) };
  }

  function convert(framed: Buffer): Conversion {
    const cachedConversions = conversionCache.get(framed) ?? [];
    const reusable = cachedConversions.find(
      (each) =>
        each.lookups.every(isCurrent) && each.databases.every(({ kind, path }) => databases?.pathOf(kind) === path),
    );
    if (reusable !== undefined) return reusable;
    const conversion = convertResponse(framed, { resolve, pathOf: databases?.pathOf });
    conversionCache.set(framed, [...cachedConversions, conversion]);
    return conversion;
  }

  return {
    references: (framed) => convert(framed).lookups.map(({ reference }) => reference),
    arrival: (framed) => {
      if (databases === undefined || !mayHavePlaceholders(framed)) return undefined;
      const arrivals = missingDatabasesOf(convert(framed)).flatMap((kind) => databases.arrival(kind) ?? []);
      return arrivals.length > 0 ? Promise.all(arrivals) : undefined;
    },
    pass: (framed) => {
      const conversion = convert(framed);
      if (conversion.kind !== "converted") return reject(conversion);
      const { lookups, pending } = conversion;
      const typeUrl = readResponseField(framed, "typeUrl");
      const count = postponements.get(typeUrl) ?? 0;
      if (pending !== undefined) postponements.set(typeUrl, count + 1);
      else if (lookups.length > 0 || typeUrl === typeUrls.extension) postponements.delete(typeUrl);
      if (pending !== undefined && count < maxPostponements) return reject(pending);
      for (const lookup of lookups.filter(isSubstituted)) substitutes.set(lookup.reference.order, lookup);
      for (const kind of missingDatabasesOf(conversion)) missingDatabases.add(kind);
      if (lookups.length > 0)
        counters[lookups.some(({ resolution }) => resolution.kind === "failed") ? "fallback" : "success"]++;
      return { kind: "forward", framed: conversion.framed };
    },
    refresh: () => {
      const isOutdated = (lookup: ModuleLookup) => {
        const currentResolution = resolve(lookup.reference);
        const nowFailsClosed =
          currentResolution.kind === "failed" &&
          !currentResolution.failOpen &&
          lookup.resolution.kind === "failed" &&
          lookup.resolution.failOpen;
        const isFinal =
          currentResolution.kind === "ready" ||
          (currentResolution.kind === "previous" && currentResolution.file !== undefined);
        return nowFailsClosed || (isFinal && !isCurrent(lookup));
      };
      if (substitutes.values().some(isOutdated)) reconnect("a module has become available, or overdue");
      else if (missingDatabases.values().some((kind) => databases?.pathOf(kind)))
        reconnect("a database has become available");
    },
  };
}

const missingDatabasesOf = ({ databases }: Conversion): readonly DatabaseKind[] =>
  databases.flatMap(({ kind, path }) => (path === undefined ? [kind] : []));
