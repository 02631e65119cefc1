// Waits for the operator's pods.
import { setTimeout as sleep } from "node:timers/promises";
import { ImageError } from "../image-error.ts";
import type { Kubectl } from "./kubectl.ts";
import type { Loader } from "./load.ts";

export type Rollout = { readonly namespace: string; readonly image: string; readonly loader: Loader | undefined };

const [stepSeconds, steps] = [10, 30];

/**
 * k3d and minikube can exit with 0 after a failed load. If a node then tries to pull the image, the load has failed, so
 * the wait ends early. A failed pull from a registry may be temporary.
 */
export async function untilRolledOut(
  kubectl: Kubectl,
  { namespace, image, loader }: Rollout,
  wait: (ms: number) => Promise<unknown> = sleep,
): Promise<void> {
  const run = (...args: readonly string[]) => kubectl([...args, `--namespace=${namespace}`]);
  const states = String.raw`{range .items[*]}{.spec.nodeName} {.spec.containers[0].image} {..waiting.reason}{"\n"}{end}`;
  for (let step = 0; step < steps; step++) {
    const endMs = performance.now() + stepSeconds * 1000;
    const status = run("rollout", "status", "deployment/gatewright", `--timeout=${stepSeconds}s`);
    if ((await status.catch(() => undefined)) !== undefined) return;
    const pods = loader === undefined ? [] : (await run("get", "pods", `--output=jsonpath=${states}`)).split("\n");
    const [node] = pods.find((pod) => pod.includes(` ${image} `) && /ErrImage|ImagePull/.test(pod))?.split(" ") ?? [];
    if (node !== undefined)
      throw new ImageError(
        `${loader} reported no error, but has not loaded ${image} into the node ${node}. Check the node's free disk space, and run this command again.`,
      );
    // For a Deployment that is past its progress deadline, kubectl fails at once.
    await wait(Math.max(endMs - performance.now(), 0));
  }
  const remedy = loader === undefined ? "If nodes cannot pull the image, set imagePullSecrets with --values. " : "";
  throw new ImageError(
    `the operator is not ready after five minutes:\n${await run("get", "pods")}${remedy}For other causes, run \`gatewright doctor\`.`,
  );
}
