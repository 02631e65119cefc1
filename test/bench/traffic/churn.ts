// What clients notice while routes, pods and certificates change. Client, pods and Envoy's worker share one core, and everything that
// handles the changes has the others: in a cluster, a busy control plane does not take the CPU of clients either.
import { makeCertificate } from "../../support/certificates.ts";
import { askUntil, isOk } from "../cluster/asking.ts";
import { hostOf, route, routeName, secret, secureHost, versionHeader } from "../cluster/objects.ts";
import { pause } from "../cluster/program.ts";
import type { Session } from "../cluster/session.ts";
import { cores, pinProcesses } from "./cores.ts";
import { editsPerSecond, leadMs, measureStallUs, spaced } from "./edits.ts";
import { type Job, sendTypical } from "./generator.ts";
import { hostsOf, retriedRoute } from "./objects.ts";
import { podCount, startPods } from "./pods.ts";
import { type ChurnName, sharedCoreRate } from "./scenarios.ts";
import { serve } from "./serve.ts";
import type { Rig } from "./steady.ts";

type ChurnJob = Pick<Job, "protocol" | "hosts"> & Partial<Job>;

export async function measureChurn(rig: Rig, session: Session, routes: number): Promise<void> {
  const { writer, bed } = session;
  const { lengthMs } = rig;
  await using started = new AsyncDisposableStack();
  const pods = started.use(await startPods(rig.generator, writer));
  started.use(await serve(session, [route("secure", { host: secureHost }), retriedRoute]));
  const controlPlane = [process.pid, bed.etcd.pid, bed.apiServer.pid, session.sidePid()];
  await pinProcesses(controlPlane, cores.others);
  started.defer(() => pinProcesses(controlPlane, cores.all));

  const plain = { protocol: "http1", hosts: hostsOf(routes) } as const;
  const secure = { protocol: "tls", hosts: [secureHost], reconnectEvery: 1_000 } as const;
  const measure = (name: ChurnName, job: ChurnJob, change?: () => Promise<unknown>) =>
    rig.attempt(name, () => measureWhile(rig, session, name, job, change));
  const times = (perSecond: number) => Math.ceil((perSecond * lengthMs) / 1000);
  const edit = (index: number, version: string) => writer.merge(route(routeName(index % routes), { version }));

  await session.quiet(400);
  rig.record("stall", { stallUs: await measureStallUs(rig.proxy.pid, (version) => edit(0, version)) });
  await measure("quiet", plain);
  const edits = times(editsPerSecond);
  await measure(
    "edits",
    plain,
    spaced(lengthMs, edits, (index) => edit(index, `e${index}`)),
  );
  await askUntil(routeName((edits - 1) % routes), ({ headers }) => headers[versionHeader] === `e${edits - 1}`, isOk);
  // The requests go on until the last old pod has exited.
  await measure("roll", { ...plain, turnMs: lengthMs + 1_200 }, spaced(lengthMs, podCount, pods.replace));
  await measure("flap", plain, spaced(lengthMs, 2 * times(2), pods.flap));
  await measure("quietTls", secure);
  const rotate = () => {
    const { certificate, privateKey } = makeCertificate({ dnsNames: [secureHost] });
    return writer.merge(secret(certificate, privateKey));
  };
  await measure("rotation", secure, spaced(lengthMs, times(2), rotate));
  const crashes = async () => {
    for (let left = times(2); left > 0; left--) await pause(300).then(pods.crash);
  };
  // Slow requests, so that the pod has some when it crashes.
  await measure("crash", { ...plain, path: "/slow" }, crashes);
  await measure("crashRetried", { ...plain, path: "/slow", hosts: [hostOf("retried")] }, crashes);
}

async function measureWhile(
  { generator, proxy, lengthMs, record }: Rig,
  session: Session,
  name: ChurnName,
  job: ChurnJob,
  change?: () => Promise<unknown>,
): Promise<void> {
  await session.quiet(400);
  const before = await interruptedRequests(session);
  const target = { pid: proxy.pid, port: proxy.ports[job.protocol] };
  const load = { ...sharedCoreRate, turnMs: lengthMs, cores: cores.worker, ...job };
  const [[{ requests, errors, p50Us, p99Us, p999Us }]] = await Promise.all([
    change === undefined ? sendTypical(generator, target, load) : generator.send([target], load),
    pause(leadMs).then(change),
  ]);
  record(name, {
    requests,
    errors,
    p50Us,
    p99Us,
    p999Us,
    interrupted: (await interruptedRequests(session)) - before,
  });
}

/** Requests that were on a connection when the backend closed it. */
async function interruptedRequests(session: Session): Promise<number> {
  const text = await session.envoy().admin("/stats?filter=upstream_cx_destroy_remote_with_active_rq");
  return [...text.matchAll(/: (\d+)$/gm)].reduce((sum, [, count]) => sum + Number(count), 0);
}
