import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { send } from "../../support/http-client.ts";
import { create, guest, kubectl, waitFor } from "../clients.ts";
import { install, operatorPods, restartsOf, rollout, system } from "../installation.ts";
import { note, step } from "../progress.ts";
import { httpRoute, openShop, shop } from "../shop.ts";

const count = Number(process.env["GATEWRIGHT_NODE_ROUTES"]);

/** The rule of docs/reference/operator.md#memory. */
const limitMiB = Math.ceil(256 + (15 * count) / 1024);

const redirect = { type: "RequestRedirect", requestRedirect: { scheme: "https" } };

/** The last one redirects, which tells its responses from those of the route for all hosts. */
const route = (index: number) => ({
  ...httpRoute(`r${index}`, {
    hostnames: [`r${index}.example`],
    rules: [
      {
        backendRefs: [{ name: "web", port: 80 }],
        ...(index === count - 1 && { backendRefs: [], filters: [redirect] }),
      },
    ],
  }),
  metadata: { name: `r${index}`, labels: { scenario: "memory" } },
});

const routesPath = `/apis/gateway.networking.k8s.io/v1/namespaces/${shop}/httproutes`;

describe("operator-memory", () => {
  // The API server ends a request after a minute, in which it deletes only some of the routes.
  after(() =>
    waitFor("the routes to be deleted", () => kubectl(["delete", `--raw=${routesPath}?labelSelector=scenario`]), 30),
  );

  it(`starts and serves ${count} routes with a limit of ${limitMiB} MiB`, async () => {
    await install(`resources.limits.memory=${limitMiB}Mi`);
    const target = await openShop();
    await kubectl(["scale", "-n", system, "deployment/gatewright", "--replicas=0"]);
    const items = Array.from({ length: count }, (_, index) => route(index));
    await step(`creating ${count} routes`, () => create(shop, items));
    await kubectl(["scale", "-n", system, "deployment/gatewright", "--replicas=1"]);
    await rollout(system, "deployment/gatewright");
    const last = { ...target, host: `r${count - 1}.example` };
    await waitFor("the last route", async () => (await send(last, "/")).status === 302, 30);
    await waitFor("the statuses of all routes", async () => (await countWithStatus()) === count, 40);

    const pods = await operatorPods();
    assert.deepEqual(restartsOf(pods), [0]);
    const id = pods[0]?.status?.containerStatuses?.[0]?.containerID?.split("/").at(-1);
    const read = (file: string) => guest(`cat /sys/fs/cgroup/k8s.io/${id}/${file}`);
    assert.equal(Number(await read("memory.max")), limitMiB * 2 ** 20);
    assert.match(await read("memory.events"), /^oom 0$/m);
    note(`the container's peak, with its page cache: ${Math.round(Number(await read("memory.peak")) / 2 ** 20)} MiB`);
    note(await guest("grep VmHWM /proc/$(pgrep -f 'gatewright [o]perator')/status"));
  });
});

/** Listing all routes takes the CPU from the node, so it is rare. */
async function countWithStatus(): Promise<number> {
  await sleep(count * 2);
  const listed = await kubectl(["get", `--raw=${routesPath}?labelSelector=scenario`]);
  const written = listed.split('"controllerName"').length - 1;
  note(`${written} routes have a status`);
  return written;
}
