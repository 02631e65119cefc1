// A reference to an XBackend needs a port where one of Gatewright's kinds names a server, but the Gateway API forbids
// that port. `Backend.fromXBackend` cannot know where its result will be used. So it always adds the port, and
// synthesis removes it where it is forbidden.

/**
 * The pairs of name and port that `Backend.fromXBackend` has put into references. They are recognized by value, because
 * apps may copy a reference. Any other port is not removed, so validation reports it.
 */
const ownPorts = new Set<string>();
const keyOf = (name: unknown, port: unknown) => JSON.stringify([name, port]);

export function ownPortOf({ name, port }: { readonly name: string; readonly port: number }): number {
  ownPorts.add(keyOf(name, port));
  return port;
}

/** The fields of Gatewright's kinds whose references follow the Gateway API's rules, and so must have no port. */
const borrowed = ["jwt", "oidc", "telemetry"];

export function dropOwnPorts({ apiVersion, spec = {} }: { apiVersion: string; spec?: Record<string, unknown> }): void {
  if (ownPorts.size === 0) return;
  dropIn(apiVersion.startsWith("config.aether.io/") ? borrowed.map((field) => spec[field]) : spec);
}

function dropIn(value: unknown): void {
  if (typeof value !== "object" || value === null) return;
  const { kind, name, port }: Record<string, unknown> = { ...value };
  if (kind === "XBackend" && ownPorts.has(keyOf(name, port))) Reflect.deleteProperty(value, "port");
  for (const part of Object.values(value)) dropIn(part);
}
