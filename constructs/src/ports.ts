// Defaults the port of a backend reference to the backend's first one, and reports if that is missing or ambiguous.
import type { Protocol } from "@gatewright/crd-types/core/v1";
import { Lazy } from "cdk8s";
import type { Origin } from "./origins.ts";
import { manifestOf } from "./unchanged.ts";

export type Port = { readonly port: number; readonly name?: string; readonly protocol?: Protocol };

/** The ports that a backend has now. */
export function portsOf({ source, object }: Origin): readonly Port[] {
  const ported: { readonly name: string; readonly ports?: readonly Port[] } | undefined = source;
  if (ported?.ports !== undefined) return ported.ports;
  const { ports = [], port } = (object && manifestOf(object).spec) ?? {};
  return port === undefined ? ports : [{ port: port.number }];
}

const guessed = new WeakMap<object, Origin>();

/** The first port of a backend. It is read lazily, because ports may be added until the app is synthesized. */
export function firstPortOf(origin: Origin): number {
  const port = Lazy.any({ produce: () => portsOf(origin)[0]?.port });
  guessed.set(port, origin);
  return port;
}

type PortProblem = { readonly severity: "error" | "warning"; readonly rule: string; readonly message: string };

/** Says what is wrong with a result of `firstPortOf`. Returns undefined for other values. */
export function portProblem(port: unknown): PortProblem | undefined {
  const origin = port instanceof Lazy ? guessed.get(port) : undefined;
  if (origin === undefined) return undefined;
  const ports = portsOf(origin);
  const subject = `${origin.kind} ${origin.name}`;
  const advice = "name the port, as in { name: service, port: 80 } or Backend.fromService(service, { port: 80 })";
  if (ports.length === 0)
    return { severity: "error", rule: "construct", message: `the app knows no port of ${subject}; ${advice}` };
  if (ports.every((each) => each.port === ports[0]?.port)) return undefined;
  return {
    severity: "warning",
    rule: "several-ports",
    message: `${subject} has the ports ${listPorts(ports)}, and the first is used; ${advice}`,
  };
}

export const listPorts = (ports: readonly Port[]): string =>
  ports.map(({ port, name }) => (name === undefined ? port : `${port} (${name})`)).join(", ");

/** What to do about a port that is given as text. `origin` is the backend that has the port, if there is one. */
export function hintForNamedPort(origin: Origin | undefined): string {
  const ports = origin === undefined ? [] : portsOf(origin);
  const known = ports.length === 0 ? "" : `; ${origin?.kind} ${origin?.name} has ${listPorts(ports)}`;
  return `give the port as a number, since this field does not accept a string${known}`;
}
