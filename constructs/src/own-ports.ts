// A reference to an XBackend must have its port in Gatewright's own references to servers, and must not have it in those of
// the Gateway API. `Backend.fromXBackend` cannot know where its result goes, so synthesis decides.

/**
 * The ports that we have put into references ourselves. They are kept by value, because apps copy references. Any other
 * port stays, and fails validation.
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
