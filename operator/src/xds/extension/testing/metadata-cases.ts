import { type FilterCases, goodCasesOf, refusedCasesOf } from "./case.ts";

const state = (value: object) => ({
  onRequestHeaders: [{ objectKey: "tenant", factoryKey: "envoy.string", ...value }],
});
const text = (inlineString: string) => ({ formatString: { textFormatSource: { inlineString } } });
const present = { metadataNamespace: "demo", key: "model" };
const json = (rule: object) => ({ requestRules: { rules: [{ selectors: [{ key: "model" }], ...rule }] } });
const fromBody = (value: string) => ({ headersMutations: [{ append: { header: { key: "x-a", value } } }] });
const office = { ipTagName: "office", ipList: [{ addressPrefix: "192.0.2.0", prefixLen: 24 }] };

export const metadataCases: FilterCases = {
  good: [
    ...goodCasesOf("set_metadata", "set_metadata.v3.Config", {
      "a value": { metadata: [{ metadataNamespace: "demo", value: { tier: "gold", limits: { a: [1, true] } } }] },
      "values that may change others": {
        metadata: [{ metadataNamespace: "demo", allowOverwrite: true, value: { tier: "gold" } }],
      },
      "the deprecated form": { metadataNamespace: "demo", value: { tier: "gold" } },
    }),
    ...goodCasesOf("set_filter_state", "set_filter_state.v3.Config", {
      "a header": state(text("%REQ(x-tenant)%")),
      "a header, if there is one": state({ ...text("%REQ(x-tenant)%"), skipIfEmpty: true }),
    }),
    ...goodCasesOf("json_to_metadata", "json_to_metadata.v3.JsonToMetadata", {
      "a value": json({ onPresent: present }),
      "a value for want of one": json({
        onMissing: { ...present, value: "none" },
        onError: { ...present, value: "bad" },
      }),
      responses: { responseRules: { rules: [{ selectors: [{ key: "a" }, { key: "b" }], onPresent: present }] } },
    }),
    ...goodCasesOf("transform", "transform.v3.TransformConfig", {
      "a header": { requestTransformation: fromBody("%REQUEST_BODY(user:name)%") },
      "a body": {
        responseTransformation: { bodyTransformation: { bodyFormat: { jsonFormat: { a: "%RESPONSE_BODY(b)%" } } } },
      },
    }),
    ...goodCasesOf("ip_tagging", "ip_tagging.v3.IPTagging", {
      "a network": { ipTags: [office] },
      "a header of its own": { requestType: "EXTERNAL", ipTags: [office], ipTagHeader: { header: "x-network" } },
    }),
  ],
  refused: [
    ...refusedCasesOf("set_filter_state", "set_filter_state.v3.Config", {
      "a command of transform": [
        state(text("%REQUEST_BODY(a)%")),
        ".onRequestHeaders[0].formatString.textFormatSource",
      ],
      "a bad command": [state(text("%NOPE%")), ".onRequestHeaders[0].formatString.textFormatSource"],
    }),
    ...refusedCasesOf("json_to_metadata", "json_to_metadata.v3.JsonToMetadata", {
      "nothing to write": [json({}), ".requestRules.rules[0]"],
      "no value for want of one": [json({ onMissing: present }), ".requestRules.rules[0].onMissing"],
      "no value for errors": [
        json({ onPresent: present, onMissing: { ...present, value: "a" }, onError: present }),
        ".requestRules.rules[0].onError",
      ],
    }),
    ...refusedCasesOf("transform", "transform.v3.TransformConfig", {
      "a bad command": [
        { requestTransformation: fromBody("%BODY(a)%") },
        ".requestTransformation.headersMutations[0].append.header.value",
      ],
    }),
    ...refusedCasesOf("ip_tagging", "ip_tagging.v3.IPTagging", { "no networks": [{}, ".ipTags"] }),
  ],
};
