// With GATEWRIGHT_FIREWALL, the path of the library of docs/guides/firewall.md, the applications run behind that firewall.
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { parse } from "yaml";
import { mergePatch } from "../../operator/src/core/kubernetes-facts/index.ts";
import { sha256Of } from "../support/native-module.ts";
import type { Application } from "./application.ts";

export const firewallLibrary = process.env["GATEWRIGHT_FIREWALL"];

/** The applications for which the guide advises an exception. */
const excepted = /^git|WebDAV|S3|gRPC|etcd|Jupyter/;

/** The guide's extension as it is after its first rollout. `namespacesOf` gives those of an application's routes. */
export function firewallOf(
  library: string,
  applications: readonly Application[],
  namespacesOf: (index: number) => readonly string[],
): string {
  const guide = readFileSync(new URL("../../docs/guides/firewall.md", import.meta.url), "utf8");
  const extension = parse(/```yaml\n(.*?)```/s.exec(guide)?.[1] ?? "");
  extension.spec.dynamicModule.filterConfig.directives += guide.match(/SecRuleRemoveById \d+/g)?.join("\n") ?? "";
  const routes = applications
    .flatMap(({ name }, at) => (excepted.test(name) ? namespacesOf(at) : []))
    .map((namespace) => ({ name: "app", namespace }));
  const dynamicModule = {
    url: pathToFileURL(library).href,
    sha256: sha256Of(readFileSync(library)),
    failStrategy: "FAIL_CLOSE",
  };
  const except = [{ routes }, { path: { value: "/socket.io" } }, { path: { value: "/echo" }, methods: ["PUT"] }];
  return JSON.stringify(mergePatch(extension, { spec: { except, dynamicModule } }));
}
