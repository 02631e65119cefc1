import type { RelayClient, Relayed } from "../ads/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  type Conversion,
  convertResponse,
  deviates,
  encodeNack,
  type Lookup,
  type Rejection,
  type Subscription,
  subscriptionOf,
} from "./convert.ts";
import type { Resolve } from "./rewrite.ts";

/** Counts responses with modules, by outcome. */
export type ConversionCounters = Record<"success" | "fallback" | "pending" | "invalid", number>;

export const createConversionCounters = (): ConversionCounters => ({ success: 0, fallback: 0, pending: 0, invalid: 0 });

export type ModuleRelay = {
  readonly pass: (framed: Buffer) => Relayed;
  readonly observe: (request: Buffer) => void;
  /** Call it when modules have changed: Envoy reconnects if it runs a substitute for one that is ready now. */
  readonly refresh: () => void;
};

/** The Envoys of a configuration share their responses, and so the work of converting them. */
const conversions = new WeakMap<Buffer, readonly Conversion[]>();

/** With the server's growing pauses, routes wait for a module for about three seconds at most. */
const maxPostponements = 6;

/** Gives one Envoy the modules that it can load, and the fail strategy in place of the others. */
export function createModuleRelay(
  { protocol, reconnect }: Pick<RelayClient, "protocol" | "reconnect">,
  resolve: Resolve,
  counters: ConversionCounters,
): ModuleRelay {
  const substitutes = new Map<string, Lookup>();
  let postponements = 0;
  let subscription: Subscription | undefined;
  const isCurrent = ({ reference, resolution }: Lookup) => deepEqual(resolve(reference), resolution);

  function reject(rejection: Rejection): Relayed {
    counters[rejection.kind]++;
    return { kind: "reject", request: encodeNack(protocol, rejection, subscription) };
  }

  function convert(framed: Buffer): Conversion {
    const known = conversions.get(framed) ?? [];
    const shared = known.find(({ lookups }) => lookups.every(isCurrent));
    if (shared !== undefined) return shared;
    const conversion = convertResponse(protocol, framed, resolve);
    conversions.set(framed, [...known, conversion]);
    return conversion;
  }

  return {
    observe: (request) => {
      if (protocol === "sotw") subscription = subscriptionOf(request) ?? subscription;
    },
    pass: (framed) => {
      const conversion = convert(framed);
      if (conversion.kind !== "converted") return reject(conversion);
      const { lookups, pending } = conversion;
      if (pending !== undefined && postponements++ < maxPostponements) return reject(pending);
      if (pending === undefined && lookups.length > 0) postponements = 0;
      for (const lookup of lookups.filter(deviates)) substitutes.set(lookup.reference.order, lookup);
      if (lookups.length > 0)
        counters[lookups.some(({ resolution }) => resolution.kind === "failed") ? "fallback" : "success"]++;
      return { kind: "forward", framed: conversion.framed };
    },
    refresh: () => {
      if (substitutes.values().some((lookup) => resolve(lookup.reference).kind === "ready" && !isCurrent(lookup)))
        reconnect("a module has become available");
    },
  };
}
