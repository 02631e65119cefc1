// `npm run golden` writes the index of docs/reference/filters, and what each page says of Envoy's filter, from the
// table of filters. field-reference.test.ts writes the fields of the typed forms.
import { readFileSync } from "node:fs";
import {
  type KnownFilter,
  knownFilters,
  reroutesByRequestData,
  traitsOfName,
} from "../../operator/src/filters/index.ts";
import { envoyVersion } from "../../operator/src/serve/envoy/index.ts";
import { unavailableFilters } from "../../operator/src/xds/extension/index.ts";
import { filterPage, isTypedForm, typedFormOf } from "../docs/filter-pages.ts";
import { wrap } from "../support/field-reference.ts";
import { schemaAt } from "../support/fields.ts";
import { checkPage } from "../support/golden.ts";

const short = (name: string) => name.slice(name.lastIndexOf(".") + 1);
const yesOrNo = (value: boolean | undefined) => (value ? "yes" : "no");

/** The catalogue says which filters are allowed. A page only gives the risk of one that is not. */
const allowance = ({ reason, byDefault }: KnownFilter) =>
  byDefault
    ? ""
    : ` It is [not allowed by default](../httpfilter.md#allowed-filters), because ${reason.startsWith("a ") ? reason : `it ${reason}`}.`;

/** A typed form's page ends with Envoy's filter. Any other page begins with it. */
function withFacts(text: string, filter: KnownFilter): string {
  const { name, does, perRoute } = filter;
  if (!(short(name) in typedFormOf))
    return `# ${short(name)}\n\n${wrap(`\`${name}\` ${does}.${allowance(filter)}`, "")}\n\n${text.slice(text.indexOf("## Example"))}`;
  const facts = `The [opaque form](../httpfilter.md#two-forms) is \`${name}\`, with the \`@type\` \`type.googleapis.com/${perRoute.typeName}\`.`;
  const [before, after = ""] = text.split("\n## Envoy's own form\n\n");
  const rest = after.slice(after.indexOf("\n\n"));
  return `${before}\n## Envoy's own form\n\n${wrap(facts + allowance(filter), "")}${rest}`;
}

function rowOf({ name, byDefault }: KnownFilter): string {
  const traits = traitsOfName(name);
  const onService = reroutesByRequestData(traits)
    ? "never"
    : traits.changesMessages && !traits.isCors
      ? "after"
      : "before";
  const form = typedFormOf[short(name)];
  const link = form === undefined ? `${short(name)}.md` : `${form}.md#envoys-own-form`;
  return `| [${short(name)}](${link}) | ${[byDefault, traits.isGuard, !traits.isInstant].map(yesOrNo).join(" | ")} | ${onService} |`;
}

/** The title of a typed form's page, as a link. */
const itemOf = (form: string) => `- [${/^# (.*)/.exec(readFileSync(filterPage(form), "utf8"))?.[1]}](${form}.md)`;

const unavailable = [...unavailableFilters].map(([name]) => short(name)).join(", ");

const index = () => `# Catalogue of filters

An [HTTPFilter](../httpfilter.md) has one of these filters. It has no effect until you [attach it](../httpfilter.md#attach-a-filter).

## Typed filters

${Object.keys(schemaAt("HTTPFilter", ["spec"]).properties ?? {})
  .filter(isTypedForm)
  .map(itemOf)
  .join("\n")}

## Envoy's filters

The [opaque form](../httpfilter.md#two-forms) takes these HTTP filters of Envoy ${envoyVersion.replace(/\.\d+$/, "")}. The table says whether each is
[allowed by default](../httpfilter.md#allowed-filters), is a [guard](../httpfilter.md#invalid-filters), and
[may make a request wait](../httpfilter.md#number-of-filters). On a Service, a filter runs before or after the rule's filters. One with "never" works on neither
a Service nor a backendRef.

| filter | allowed | guard | waits | on a Service |
|---|---|---|---|---|
${[...knownFilters.values()].map(rowOf).join("\n")}

## Not available

${wrap(`The opaque form refuses these filters, with a message that gives the reason and any alternative: ${unavailable}.`, "")}
`;

describe("docs/reference/filters", () => {
  it("lists every typed form, and every filter of Envoy", () => checkPage(filterPage("README"), index()));

  it("has the facts of each filter on its page", () => {
    for (const filter of knownFilters.values()) {
      const page = filterPage(short(filter.name));
      checkPage(page, withFacts(readFileSync(page, "utf8"), filter));
    }
  });
});
