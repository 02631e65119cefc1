// Explains the IP allow and deny lists (`rbac`) of a TCP, TLS or UDP port, for `gatewright explain`.
import { type AddressList, type AddressRange, admitsNobody, withMappedRanges } from "../../core/ir/index.ts";
import { isInRanges, type MaybeBoolean, maybeNot, maybeSome } from "../../core/replay/index.ts";
import { refusedChainSuffix } from "../../xds/index.ts";
import { displayName, type ExplainContext, originToRef, stepSourceOf } from "./context.ts";
import { addBranch, type ExplanationDraft } from "./draft.ts";
import type { EntryPoint } from "./entry-point.ts";
import { failedConditions, problemStep } from "./problems.ts";
import type { AcceptedConnection } from "./replay/index.ts";

function admitsClient(list: AddressList, client: string | undefined): MaybeBoolean {
  if (admitsNobody(list)) return false;
  const clientIsIn = (ranges: readonly AddressRange[]) =>
    isInRanges(
      withMappedRanges(ranges).map(({ address, prefixLength }) => ({
        addressPrefix: address,
        prefixLen: prefixLength,
      })),
      client,
    );
  return maybeSome([
    clientIsIn(list.except),
    list.action === "allow" ? clientIsIn(list.ranges) : maybeNot(clientIsIn(list.ranges)),
  ]);
}

/** Adds a step with each list's verdict on the client, and the HTTPFilter that it comes from. */
export function explainAddressLists(
  context: ExplainContext,
  draft: ExplanationDraft,
  { listener, peer }: EntryPoint,
  { chain, isRefused }: AcceptedConnection,
): void {
  const proxy =
    listener?.udp ?? listener?.filterChains.find(({ name }) => name === chain.replace(refusedChainSuffix, ""))?.tcp;
  const refusalText = listener?.udp ? "Dropped" : "Connection closed";
  if (isRefused) draft.summary = `${refusalText}: the address lists admit no client.`;
  for (const list of proxy?.addressLists ?? []) {
    const ref = originToRef(list.origin);
    const [name, source, verdict] = [displayName(context, ref), stepSourceOf(context, ref), admitsClient(list, peer)];
    if (verdict === undefined) {
      draft.steps.push({ label: "filter", text: `${name} decides by the client's address`, ...source });
      if (!isRefused)
        addBranch(draft, {
          on: "client",
          text: `${refusalText.toLowerCase()}, if that filter refuses the client (see --from)`,
        });
      continue;
    }
    const text = `${name} ${verdict ? "admits" : "refuses"} ${admitsNobody(list) ? "all clients" : peer}`;
    draft.steps.push({ label: "filter", text, ...source });
    if (verdict) continue;
    draft.summary = `${refusalText}: ${text}.`;
    if (admitsNobody(list))
      draft.steps.push(
        ...failedConditions(context, ref)
          .slice(0, 1)
          .map((problem) => problemStep(context, ref, problem)),
      );
    return;
  }
}
