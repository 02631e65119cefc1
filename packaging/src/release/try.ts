// Installs a built release in an empty test cluster, and sends a request through a Gateway.
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { pushReleasedImage } from "./registries.ts";
import { isLoopback, readRelease, releaseAssetPath } from "./release-folder.ts";
import { ReleaseError, report, run } from "./run.ts";

export type TryOptions = { readonly folder: string; readonly context: string; readonly registry: string };

const attempts = 60;

export async function tryRelease({ folder, context, registry }: TryOptions): Promise<void> {
  if (!isLoopback(registry))
    throw new ReleaseError(`--registry ${registry}: an untested image may be pushed only to localhost`);
  const kubectl = (...args: readonly string[]) => run(["kubectl", `--context=${context}`, ...args]);
  const release = readRelease(folder);
  const image = await pushReleasedImage(folder, release, registry);

  report("installing the chart");
  await kubectl("create", "namespace", "gatewright-system");
  await kubectl("label", "namespace", "gatewright-system", "pod-security.kubernetes.io/enforce=restricted");
  const values = [`--set=image=${image}`, "--set=networkPolicy=true"];
  const helmTarget = [`--kube-context=${context}`, "--namespace=gatewright-system"];
  await run(["helm", "install", "gatewright", releaseAssetPath(folder, release.chart), ...helmTarget, ...values]);
  await kubectl("rollout", "status", "deployment/gatewright", "--namespace=gatewright-system", "--timeout=5m");

  report("sending a request");
  await kubectl("apply", "--server-side", `--filename=${path.join(import.meta.dirname, "try.yaml")}`);
  await kubectl("wait", "gateway/web", "--namespace=try", "--for=condition=Programmed", "--timeout=5m");
  // The API server forwards the request to the Gateway's Service, so the cluster needs no load balancer.
  const request = () => kubectl("get", "--raw=/api/v1/namespaces/try/services/web-gatewright:80/proxy/hello");
  let response = "";
  for (let attempt = 0; attempt < attempts; attempt++) {
    response = await request().catch((error: Error) => error.message);
    if (response.includes("through-gatewright")) return report("the request has passed the Gateway");
    await setTimeout(2_000);
  }
  throw new ReleaseError(`no request has passed the Gateway. The last answer was:\n${response}`);
}
