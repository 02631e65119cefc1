import { fieldsOf } from "../../../core/lib/index.ts";
import { manifest } from "../convert/output.ts";
import type { SourceObject } from "../input/objects.ts";
import { type Conversion, referenceIn, rejectionOf } from "./conversion.ts";
import { compact, specOf } from "./field.ts";
import type { Listener } from "./topology.ts";

const isOffered = (cipher: string): boolean =>
  rejectionOf(manifest("MeshConfig", { name: "imported" }, { clients: { tls: { ciphers: [cipher] } } })) === undefined;

/** The `tls` of a listener, with the TLS settings of its ClientTrafficPolicy as options. */
export function tlsOf(conversion: Conversion, listener: Listener, policy: SourceObject | undefined): unknown {
  const { verdicts, output } = conversion;
  const { field, parent, gateway, isHttp } = listener;
  const own = field.at("tls");
  if (policy === undefined || !own.isSet || own.at("mode").text === "Passthrough") return own.value;
  const tls = specOf(policy).at("tls");
  const validation = tls.at("clientValidation");
  const mode = validation.at("mode").text ?? (validation.at("optional").isTrue ? "VerifyIfGiven" : "RequireAndVerify");
  const refs = validation.at("caCertificateRefs");
  const authorities = refs.items.map((ref) => referenceIn(conversion, ref, "Secret"));
  if (validation.isSet && mode !== "Request" && authorities.length === 0)
    verdicts.refuse(refs, "client certificates need a CA");
  if (authorities.length > 0 && specOf(gateway).at("tls.frontend").isSet)
    verdicts.refuse(refs, "the Gateway's tls.frontend names CAs too, and a listener can have only one of the two");
  if (verdicts.outcomesOf(policy).has("tls")) return own.value;
  const references = authorities.map((to) => {
    if (to.kind === "ClusterTrustBundle") return `${to.kind}/${to.name}`;
    const { namespace = [] } = output.refer({ kind: parent.kind, namespace: parent.namespace }, to.kind, to);
    return [to.kind, namespace, to.name].flat().join("/");
  });
  const version = (name: string) => (/^1\.[0-3]$/.test(tls.at(name).text ?? "") ? tls.at(name).text : undefined);
  const options = Object.entries({
    "min-version": version("minVersion"),
    "max-version": version("maxVersion"),
    ciphers: tls
      .at("ciphers")
      .texts.flatMap((each) => each.match(/[\w-]+/g) ?? [])
      .filter(isOffered)
      .join(","),
    alpn: tls
      .at("alpnProtocols")
      .texts.filter((each) => !isHttp || each === "h2" || each === "http/1.1")
      .join(","),
    "client-ca": references.join(","),
    "client-certificate": references.length > 0 && /^(VerifyIfGiven|Request)$/.test(mode) ? "Optional" : undefined,
  }).flatMap(([name, value]) => (value ? [[`gatewright.dev/${name}`, value]] : []));
  if (options.length === 0) return own.value;
  return compact({
    ...fieldsOf(own.value),
    options: { ...fieldsOf(own.at("options").value), ...Object.fromEntries(options) },
  });
}
