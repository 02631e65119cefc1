// Envoy's router rewrites a request's path and host after all filters. A picker must see them as the model server will,
// so they are rewritten for the picker, and put back for the router.
import { buildScript, formatFilterState, luaFiles, type NamedFilter } from "../kit/index.ts";

/** A rule's new host, and its new path as a pattern for the whole path with a substitution, in the syntax of RE2. */
export type RewrittenTarget = {
  readonly host?: string;
  readonly path?: { readonly pattern: string; readonly substitution: string };
};

const source = luaFiles("external-processor/target.lua");

const keysOf = (when: string) => ({ path: `gatewright.picker.${when}-path`, host: `gatewright.picker.${when}-host` });
const [sent, shown] = [keysOf("sent"), keysOf("shown")];

/** Quotes a text for CEL, so that no character of it ends the expression or the format string. */
const quote = (text: string): string =>
  `"${text.replaceAll(/[^\w/\x80-\uffff]/g, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`)}"`;

/** The filters that go before and after the picker. */
export function rewriteForPicker({ host, path }: RewrittenTarget): Record<"before" | "after", readonly NamedFilter[]> {
  const formats = {
    ...(path && {
      [sent.path]: "%CEL(request.url_path)%",
      [shown.path]: `%CEL(re.extract(request.url_path, ${quote(path.pattern)}, ${quote(path.substitution)}))%`,
    }),
    ...(host !== undefined && { [sent.host]: "%REQ(:authority)%", [shown.host]: host }),
  };
  return {
    before: [formatFilterState(formats), buildScript("picker_target", source, shown)],
    after: [buildScript("picker_target", source, sent)].map((filter) => ({
      ...filter,
      name: "gatewright.sent_target",
    })),
  };
}
