// Pods that call each other with mTLS, in the namespace `shop` of a lab.
import assert from "node:assert/strict";
import type { Lab } from "../../lab/index.ts";
import { podOf } from "../../lab/testing/pod.ts";
import { poll } from "../../support/wait.ts";

export const client = (name: string, nodeName: string) => `
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: ${name} } }
---
${podOf({ name, script: "sleep infinity", spec: { nodeName, serviceAccountName: name, terminationGracePeriodSeconds: 1 } })}
`;

export const backend = (name: string, nodeName: string) =>
  podOf({
    name,
    image: "gateway-api/conformance/echo-advanced",
    container: {
      args: ["--port=8080", "--grpc=7070"],
      ports: [{ name: "web", containerPort: 8080 }],
      readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1, timeoutSeconds: 5 },
    },
    spec: { nodeName },
  }).replace(`"app":"${name}"`, '"app":"cart"');

export const account = (name: string) => `{ type: ServiceAccount, serviceAccount: { name: ${name} } }`;
export const edge = "{ type: Gateway, gateway: { name: edge } }";

export const matches = (read: () => Promise<string>, pattern: RegExp, timeoutMs?: number) =>
  poll(
    String(pattern),
    async () => {
      const text = await read();
      assert.match(text, pattern);
      return text;
    },
    timeoutMs,
  );

export function shopOf(lab: Lab) {
  const kubectl = (...args: readonly string[]) => lab.kubectl(["--namespace=shop", ...args]);
  const apply = (text: string) => lab.kubectl(["--namespace=shop", "apply", "--filename=-"], `---\n${text}`);
  const field = (object: string, at: string) => () => kubectl("get", object, `--output=jsonpath={${at}}`);
  const shell = (pod: string, script: string) => kubectl("exec", pod, "--", "bash", "-c", script);
  const curl =
    (pod: string, url = "http://cart/", options = "") =>
    () =>
      shell(pod, `curl -sSi --max-time 5 ${options} ${url} 2>&1; true`);
  const programmed = (pattern: RegExp) =>
    matches(field("servicepolicy/cart", ".status.conditions[?(@.type=='Programmed')]"), pattern, 240_000);
  return { kubectl, apply, field, shell, curl, programmed };
}
