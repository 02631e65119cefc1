import type { EventRecorder } from "../cluster/writer/index.ts";
import { formatList, type Placement } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import { eventSubjectOf } from "./regarding.ts";

/**
 * Records an event on a Gateway that gets addresses again, none of which it had before, as after its Service was
 * deleted. Its status then looks as healthy as before, while DNS may still send clients to the old address. Returns the
 * function to call with each new placement.
 */
export function reportChangedAddresses(
  store: Reconciler["store"],
  events: Pick<EventRecorder, "tell">,
): (gateway: string, placement: Pick<Placement, "addresses"> | undefined) => void {
  const lastAddresses = new Map<string, { readonly uid: string; readonly addresses: readonly string[] }>();
  return (key, placement) => {
    const object = store.objects.Gateway.get(key);
    if (placement === undefined || object === undefined) return void lastAddresses.delete(key);
    const addresses = placement.addresses.map(({ value }) => value);
    if (addresses.length === 0) return;
    const { uid = "" } = object.metadata;
    const before = lastAddresses.get(key);
    lastAddresses.set(key, { uid, addresses });
    if (before?.uid !== uid || before.addresses.some((each) => addresses.includes(each))) return;
    const note = `the Gateway has moved from ${formatList(before.addresses)} to ${formatList(addresses)}; update the DNS records and firewalls that name it`;
    events.tell(eventSubjectOf(key, object), {
      type: "Warning",
      action: "FindAddresses",
      reason: "AddressChanged",
      note,
    });
  };
}
