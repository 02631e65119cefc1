// A route table is whole, or has 16 or 256 parts. Each switch drains its connections and refills its local limits, and
// any namespace with routes can cause one. So a table grows at once, and becomes whole at once if it must. Every other
// switch happens only when its cause has lasted for a day: docs/adr/0129-split-route-tables.md
import type { PartCount } from "../core/ir/index.ts";
import { fieldsOf } from "../core/lib/index.ts";

/** The form of a table that is split, or that had to be made whole. Other tables have no past to remember. */
type TableForm = {
  readonly parts: PartCount | 0;
  /** The setting that the form goes by. With another one, the table starts afresh. */
  readonly minHosts: number;
  /** Set while the table waits for a switch. */
  readonly waits?: true;
  /** The end of the wait, which `withEndsOfWaits` adds when the form is remembered. */
  readonly untilMs?: number;
};

type Wanted = Pick<TableForm, "parts" | "minHosts"> & { readonly mustBeWhole: boolean };

const waitMs = 24 * 3_600_000;

export function nextTableForm(
  earlier: TableForm | undefined,
  { parts, minHosts, mustBeWhole }: Wanted,
  nowMs: () => number,
): TableForm | undefined {
  const kept = earlier?.minHosts === minHosts ? earlier : undefined;
  if (mustBeWhole) return kept && { parts: 0, minHosts };
  const needsWait = kept !== undefined && (kept.parts === 0 || parts < kept.parts);
  if (needsWait && (kept.untilMs === undefined || nowMs() < kept.untilMs)) return { ...kept, waits: true };
  return parts === 0 ? undefined : { parts, minHosts };
}

export type TableForms = Readonly<Record<string, TableForm>>;

/** Translation does not know the time of an edit, so whoever remembers the forms starts their waits. */
export const withEndsOfWaits = (forms: TableForms, nowMs: number): TableForms =>
  Object.fromEntries(
    Object.entries(forms).map(([table, form]) => [table, form.waits ? { untilMs: nowMs + waitMs, ...form } : form]),
  );

/** Reads saved forms, without those that are damaged. */
export const parseTableForms = (saved: unknown): TableForms =>
  Object.fromEntries(
    Object.entries(fieldsOf(saved)).flatMap(([table, form]): readonly (readonly [string, TableForm])[] => {
      const { parts, minHosts, untilMs } = fieldsOf(form);
      if ((parts !== 0 && parts !== 16 && parts !== 256) || typeof minHosts !== "number") return [];
      return [[table, { ...(typeof untilMs === "number" && { untilMs, waits: true }), parts, minHosts }]];
    }),
  );
