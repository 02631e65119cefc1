// `npm run golden` generates docs/reference/fields.md and the page of each kind from the CRDs, and the tables from what
// translation accepts.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Schema } from "@gatewright/crd-types/schema";
import { filterPage } from "../docs/filter-pages.ts";
import { attachmentTable } from "../support/attachment-table.ts";
import { fieldReference } from "../support/field-reference.ts";
import { schemaAt } from "../support/fields.ts";
import { gatewaySettingsTable } from "../support/gateway-settings-table.ts";
import { checkPage, parseDocuments } from "../support/golden.ts";

const definitions = [
  ...["httpfilters", "meshconfigs", "servicepolicies"].map((plural) => `gatewright/config.aether.io_${plural}`),
  "istio/extensions.istio.io_trafficextensions",
  "istio/networking.istio.io_envoyfilters",
].map((file) => readFileSync(new URL(`../../crd-types/src/generated/crds/${file}.yaml`, import.meta.url), "utf8"));

const intro = `# Fields of HTTPFilter, MeshConfig, ServicePolicy, TrafficExtension and EnvoyFilter

Each kind has a page with every field of \`spec\`, with its type, its limits and its default. \`kubectl explain httpfilter.spec\` shows the same descriptions in a
cluster. To find the field for a task, see [Where do I set …?](where.md).

Write a *duration* like \`500ms\`, \`10s\` or \`1h30m\`. A *size* is a number of bytes, like \`1048576\`, \`512Ki\` or \`8Mi\`. *String ≤253* means at most 253 characters.
Unless a field says otherwise, a \`name\`, \`sectionName\` or \`group\` is such a string, a \`namespace\` or \`kind\` has at most 63, and the default is off or empty.

## References

A reference to a Secret or ConfigMap has the object's \`name\`, and usually the \`key\` of an entry. Its \`namespace\` defaults to that of the referring object,
and another one needs a ReferenceGrant. Where both kinds are allowed, \`kind\` defaults to \`Secret\`.

A *server* has the \`name\` and \`port\` of a Service (not the port of its pods), and such a \`namespace\`. With \`group\` and \`kind\`, it names a ServiceImport or an
XBackend.`;

const tables = async () => ({
  HTTPFilter: `### Where each form attaches

An HTTPFilter has exactly one [form](httpfilter.md#two-forms). A rule, backendRef or listener lists the filter by an \`ExtensionRef\`, or the filter targets
objects by \`targetRefs\` or \`targetSelectors\`. Where the table says no, a status reports the mistake. The table is for HTTP and gRPC: only an
[address list](filters/rbac.md#tcp-tls-and-udp) also attaches to TCP, TLS and UDP.

${await attachmentTable()}`,
  MeshConfig: `### What a Gateway may set

A Gateway's own MeshConfig overrides that of its class, but \`requireGuards\` and \`hostOwners\` only add to it. With a field that it may not set, the Gateway
reports \`InvalidParameters\`. In the operator's namespace, it instead ignores the fields of the last row, with a warning.

${gatewaySettingsTable()}`,
});

describe("docs/reference/fields.md", function () {
  this.timeout(60_000);

  it("documents every field of the CRDs", async () => {
    const { pages, forms } = fieldReference(intro, definitions.flatMap(parseDocuments), await tables());
    for (const [name, text] of pages) checkPage(new URL(`../../docs/reference/${name}`, import.meta.url), text);
    for (const [form, fields] of forms) {
      const text = readFileSync(filterPage(form), "utf8");
      assert.match(text, new RegExp(`^# .+ \\(\`${form}\`\\)\n\n[^#][^]*?\n## Example\n[^]*\n## Fields\n`));
      checkPage(
        filterPage(form),
        text.replace(/(?<=\n## Fields\n)[^]*?(?=\n## |$)/, () => `\n${fields}\n`),
      );
    }
  });
});

describe("The descriptions in our CRDs", () => {
  it("have no markers or notes for the implementors of the Gateway API", () => {
    const notes = /.*(?:<\/?gateway:|Support:|Feature Name:|\b(?:MUST|SHOULD|MAY)\b|[Ii]mplementors).*/g;
    const found = definitions.join("").match(notes) ?? [];
    assert.deepEqual(found, [], "describe these fields in codegen/src/api/borrowed-fields.ts");
  });

  it("say how to write a duration and a size", () => {
    const [filters = "", , policies = ""] = definitions;
    assert.match(policies, /ConnectTimeout limits .*\n\n +A duration, such as `500ms`/);
    assert.match(filters, /MaxSize is the maximum body size.*\n\n +A size in bytes, such as/);
  });
});

/** The path of each field below a schema, and each value of an enumeration. All start with a dot. */
const namesIn = ({ properties = {}, items, enum: options = [] }: Schema, path = ""): readonly string[] => [
  path,
  ...options.map((option) => `.${String(option)}`),
  ...(items ? namesIn(items, path) : []),
  ...Object.entries(properties).flatMap(([name, field]) => namesIn(field, `${path}.${name}`)),
];

describe("docs/reference/where.md", () => {
  it("names only fields that the objects of their rows have", () => {
    const text = readFileSync(new URL("../../docs/reference/where.md", import.meta.url), "utf8");
    const rows = text.slice(text.indexOf("\n## ")).match(/^\| .*`.*(?= \|$)/gm) ?? assert.fail("no rows");
    const unknown = rows.flatMap((row) => {
      // The table without a column for the object is that of a class.
      const [fields = "", objects = "MeshConfig"] = row.split(" | ").slice(1).toReversed();
      const kinds = objects.replace("a route's rule", "HTTPRoute").match(/\b[A-Z]\w+/g) ?? [];
      const names = kinds.flatMap((kind) => namesIn(schemaAt(kind, ["spec"])));
      return [...fields.matchAll(/`([^`]+)`/g)].flatMap(([, field]) =>
        names.some((name) => name.endsWith(`.${field}`)) ? [] : `${objects}: ${field}`,
      );
    });
    assert.deepEqual(unknown, []);
  });
});
