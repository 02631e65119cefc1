import assert from "node:assert/strict";
import { guardLabel } from "../../operator/src/access/index.ts";
import { diffAsText } from "../../operator/src/inspect/review/index.ts";
import { run } from "../explain/support/command.ts";
import { classWith, manifest } from "../explain/support/tables.ts";
import { gateway, route, rule } from "./support/site.ts";
import { diffOf, findingsOf } from "./support/versions.ts";

const lua = { inlineCode: "function envoy_on_request(handle) end" };

const siteWith = (phase: string, except?: readonly object[]) =>
  gateway +
  route("shop/shop", [rule("/")]) +
  route("shop/hooks", [rule("/hooks")]) +
  manifest("TrafficExtension", "gatewright-system/check", {
    phase,
    except,
    lua,
  });

const except = [{ path: { value: "/public" } }, { routes: [{ name: "hooks", namespace: "shop" }] }];

for (const phase of ["AUTHN", "AUTHZ"])
  describe(`the exceptions of a TrafficExtension of phase ${phase}`, () => {
    it("are explained", async () => {
      const explained = async (path: string) =>
        (await run([`http://shop.io${path}`, "-"], siteWith(phase, except))).text;
      for (const path of ["/public", "/hooks"])
        assert.match(await explained(path), /^(?![^]*runs a program)[^]*gatewright-system\/check is skipped/);
      assert.match(await explained("/"), /^(?![^]*is skipped)[^]*gatewright-system\/check, lua: runs a program/);
    });

    it("show in a diff as the requests that lose it", () => {
      const text = diffAsText(diffOf(siteWith(phase), siteWith(phase, except)));
      assert.match(
        text,
        /^Lost guard.*\n.*\/hooks at .*\n.*\n.*\/public at .*\n.*\n.*before.*maybe open.*\n.*after.*; open/,
      );
    });
  });

describe("a TrafficExtension that is declared as a guard", () => {
  for (const [place, key, targets] of [
    ["Gateway", "gatewright-system/check", {}],
    ["Service", "shop/check", { targetRefs: [{ kind: "Service", name: "app" }], atGateways: true }],
  ] as const)
    it(`of a ${place} satisfies requireGuards, unless everybody skips it`, () => {
      function isClosed(value: string): boolean {
        const [namespace, name] = key.split("/");
        const guard = {
          apiVersion: "extensions.istio.io/v1alpha1",
          kind: "TrafficExtension",
          metadata: { namespace, name, labels: { [guardLabel]: "true" } },
          spec: { ...targets, phase: "AUTHZ", except: [{ path: { value } }], lua },
        };
        const settings = classWith("gatewright", {
          requireGuards: true,
          trafficExtensions: { luaNamespaces: ["shop"] },
        });
        const site = `${gateway}${settings}${route("shop/shop", [rule("/")])}\n---\n${JSON.stringify(guard)}`;
        return findingsOf(site).some((each) => each.rule === "GuardRequired");
      }
      assert.deepEqual(["/public", "/"].map(isClosed), [false, true]);
    });
});
