// With a `ttl`, Envoy Gateway sets the cookie that it hashes. Our hash policies set no cookie, so the Service also gets
// session persistence.
import { parseDurationMs } from "../../../core/lib/index.ts";
import { manifest, nameOf } from "../convert/output.ts";
import { addObject, type Conversion, metadataFor } from "./conversion.ts";
import type { Field } from "./field.ts";

/** `balancer` is the `loadBalancer` of the Service's policy. `isShared` says that a rule has other backends beside it. */
export function addSession(conversion: Conversion, key: string, balancer: Field, isShared: boolean): void {
  const { notes, options } = conversion;
  const cookie = balancer.at("consistentHash.cookie");
  const ttl = cookie.at("ttl");
  if (!ttl.isSet) return;
  if (options.channel === "standard" || isShared) {
    const why = isShared
      ? "a rule has several backends: give it sessionPersistence"
      : "the standard channel has no sessions";
    return notes.confirm(
      ttl.subject,
      `it is left out, so a client without the cookie goes to any pod of Service ${key}; ${why}`,
    );
  }
  const [namespace = "", name = ""] = key.split("/");
  const absoluteTimeout = parseDurationMs(ttl.text ?? "") ? ttl.text : undefined;
  const spec = {
    targetRefs: [{ group: "", kind: "Service", name }],
    sessionPersistence: {
      type: "Cookie",
      absoluteTimeout,
      cookie: { name: cookie.at("name").text, lifetimeType: absoluteTimeout && "Permanent" },
    },
  };
  const metadata = metadataFor(balancer.source, nameOf(name, "imported"), namespace);
  addObject(
    conversion,
    balancer.source,
    manifest("XBackendTrafficPolicy", metadata, spec),
    `${namespace}/_services.yaml`,
  );
}
