// Recognizes the edits that let no request reach anything new, and so need not wait for guards.
import { deepEqual, fieldOf, fieldsOf, listOf, parseDurationMs, textOf } from "../../../core/lib/index.ts";
import { type LabelTest, parentKinds, routeKinds, type Stored } from "./protection.ts";

const comparedKinds: ReadonlySet<string> = new Set([...routeKinds, ...parentKinds, "Service"]);

/** These labels can expose a route even if no selector uses them, as `gatewright.dev/public` does. */
const meaningfulLabel = /^(gatewright\.dev|acme\.cert-manager\.io)\//;

/** The API's limit for the weight of a backend. */
const maxWeight = 1_000_000;

/**
 * Whether two versions differ only in positive weights, valid timeouts, and labels that no guard selects. Every other
 * field counts: even an edit of headers can give a backend's secret to unauthenticated clients.
 */
export const hasSameReach = (before: Stored | undefined, after: Stored | undefined, isSelected: LabelTest): boolean =>
  before !== undefined &&
  after !== undefined &&
  comparedKinds.has(before.kind) &&
  deepEqual(reachOf(before, isSelected), reachOf(after, isSelected));

function reachOf(object: Stored, isSelected: LabelTest): unknown {
  const { uid, labels = {} } = object.metadata;
  const counted = Object.entries(labels).filter(([name]) => isSelected(name) || meaningfulLabel.test(name));
  const spec = fieldsOf(fieldOf(object, "spec"));
  const rules = listOf(spec["rules"]).map((rule) => {
    const { timeouts, backendRefs, ...rest } = fieldsOf(rule);
    // An invalid value makes its rule fail closed, so correcting it lets requests through again.
    return [rest, areValid(timeouts) || timeouts, listOf(backendRefs).map(withoutShare)];
  });
  return { ...object, metadata: [uid, Object.fromEntries(counted)], status: undefined, spec: { ...spec, rules } };
}

function withoutShare(ref: unknown): unknown {
  const { weight = 1, ...rest } = fieldsOf(ref);
  return [rest, typeof weight === "number" && weight > 0 && weight <= maxWeight ? 1 : weight];
}

function areValid(timeouts: unknown): boolean {
  const [whole, each] = ["request", "backendRequest"].map((name) =>
    parseDurationMs(textOf(fieldOf(timeouts, name) ?? "0s")),
  );
  return whole !== undefined && each !== undefined && (whole === 0 || each <= whole);
}
