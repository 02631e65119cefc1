// Removes the port from references to an XBackend where the Gateway API forbids it. `Backend.fromXBackend` always adds
// the XBackend's own port, because some of Gatewright's kinds need it and it cannot know where its result is used.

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
const portlessFields = ["jwt", "oidc", "telemetry"];

export function dropOwnPorts({ apiVersion, spec = {} }: { apiVersion: string; spec?: Record<string, unknown> }): void {
  if (ownPorts.size === 0) return;
  dropIn(apiVersion.startsWith("config.aether.io/") ? portlessFields.map((field) => spec[field]) : spec);
}

function dropIn(value: unknown): void {
  if (typeof value !== "object" || value === null) return;
  const { kind, name, port }: Record<string, unknown> = { ...value };
  if (kind === "XBackend" && ownPorts.has(keyOf(name, port))) Reflect.deleteProperty(value, "port");
  for (const part of Object.values(value)) dropIn(part);
}
