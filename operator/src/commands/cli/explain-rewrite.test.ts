import assert from "node:assert/strict";
import { manifestText } from "../../../../test/support/manifest.ts";
import { run } from "../../../../test/explain/support/command.ts";

const listeners = [{ name: "http", port: 80, protocol: "HTTP" }];
const rules = [{ backendRefs: [{ name: "app", port: 80 }] }];
const pathRewrite = { pattern: "^/img(.*)", replacement: "/thumbs/$1" };
const text = [
  manifestText("Gateway", "web", { spec: { gatewayClassName: "gatewright", listeners } }),
  manifestText("HTTPRoute", "app", { spec: { parentRefs: [{ name: "web" }], rules } }),
  manifestText("Service", "app", { spec: { ports: [{ port: 80 }] } }),
  manifestText("HTTPFilter", "thumbs", {
    spec: { targetRefs: [{ kind: "HTTPRoute", name: "app" }], pathRewrite },
  }),
].join("\n---\n");

describe("explain, for a pathRewrite", () => {
  it("refuses only the requests whose new path has a dot segment", async () => {
    const explained = async (path: string) => (await run([`http://shop.localhost${path}`, "-"], text)).text;
    assert.match(await explained("/img../admin"), /dot\s+segment/);
    const passed = await explained("/imga.png");
    assert.match(passed, /\/thumbs\/a\.png/);
    assert.doesNotMatch(passed, /dot\s+segment/);
  });
});
