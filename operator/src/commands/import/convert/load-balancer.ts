// The Gateway gets a new load balancer, which must not expose hosts that were private. So its Service copies the
// settings that keep the controller's Service private. Other annotations are not copied, since they may name an address
// or a DNS record that is still in use.
import type { ProxyService } from "@gatewright/crd-types/config/v1";
import { listOf, textOf } from "../../../core/lib/index.ts";
import { dig, textsOf } from "../input/objects.ts";
import type { Conversion } from "./scope.ts";

/** The cloud providers' annotations that make a load balancer internal, or restrict its clients. */
const restricting =
  /[-/](internal(-subnet|-load-balancer)?|(load-?balancer|lb)-(scheme|type|address-type|private|source-ranges)|ip-type|disable-public-network|allowed-(ip-ranges|service-tags))$/;

/** The settings of the Gateway's Service. The user must confirm the loss of those that are left out. */
export function loadBalancerOf({ notes, controller: { service } }: Conversion): ProxyService | undefined {
  if (service === undefined) return undefined;
  const { spec, metadata } = service.value;
  const { kept, lost } = Object.groupBy(textsOf(dig(metadata, "annotations")), ([name]) => {
    if (/helm\.sh|kubectl\.|argoproj|prometheus/.test(name)) return "unrelated";
    return restricting.test(name) ? "kept" : "lost";
  });
  const ranges = listOf(dig(spec, "loadBalancerSourceRanges")).map((range) => textOf(range).trim());
  const loadBalancerClass = textOf(dig(spec, "loadBalancerClass"));
  const type = (["ClusterIP", "NodePort"] as const).find((each) => each === (dig(spec, "type") ?? "ClusterIP"));
  const topic = { source: service, topic: "load-balancer" };
  const doubts = [
    type && `the Gateway gets a new Service of type ${type}, so point your DNS records or clients to it`,
    lost &&
      `these annotations of the controller's Service are not imported, so the Gateway may be public: ${lost.map(([name]) => name).join(", ")}`,
  ].filter((doubt) => doubt !== undefined);
  if (doubts.length > 0) notes.confirm(topic, doubts.join("; "));
  const settings = {
    ...(type && { type }),
    ...(kept && { annotations: Object.fromEntries(kept) }),
    ...(!type && loadBalancerClass !== "" && { loadBalancerClass }),
    ...(!type && ranges.length > 0 && { loadBalancerSourceRanges: [...new Set(ranges)] }),
  };
  return Object.keys(settings).length === 0 ? undefined : settings;
}
