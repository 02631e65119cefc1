// Many proxies reconnect at once, as after the loss of a replica. Measures the control plane's peak, and how long a
// proxy that has stayed waits for a changed endpoint meanwhile.
import { EventEmitter, once } from "node:events";
import path from "node:path";
import { environment } from "../../../image/src/places.ts";
import { resourceTypes } from "../../../operator/src/serve/ads/index.ts";
import { cpuMs, memory } from "../process-usage.ts";
import { round } from "../statistics.ts";
import { startChild } from "./fleet-child.ts";
import type { ControlPlaneCalls } from "./fleet-control-plane.ts";
import { FleetProxy } from "./fleet-proxy.ts";
import { pause, until } from "./program.ts";

export async function benchReconnect(clients = 300, services = 2000): Promise<number> {
  // The flags of the image, and the one that the operator sets while it runs.
  const nodeFlags = [...(environment["NODE_OPTIONS"]?.split(" ") ?? []), "--heap-growing-percent=30"];
  const plane = startChild<ControlPlaneCalls>(path.join(import.meta.dirname, "fleet-control-plane.ts"), nodeFlags);
  const target = await plane.call("start", undefined);
  await plane.call("loadServices", { count: services });

  const answers = new EventEmitter();
  const stayed = new FleetProxy({ id: "stayed", onAnswer: (type) => answers.emit(type) });
  stayed.connect(target);
  await until("the first proxy is complete", () => stayed.hosts() >= services && stayed.missing().length === 0);

  // Hosts come last, so a proxy that lacks one of them is back once it has received it.
  const [lackingHost = ""] = stayed.held("virtualHost").keys();
  const away = new Set<FleetProxy>();
  let ended = 0;
  const returning = Array.from({ length: clients }, (_, index) => {
    const proxy: FleetProxy = new FleetProxy({
      id: `proxy-${index}`,
      onAnswer: () => proxy.held("virtualHost").has(lackingHost) && away.delete(proxy),
      onEnd: () => {
        ended++;
        away.delete(proxy);
      },
    });
    for (const type of resourceTypes)
      for (const [name, version] of stayed.held(type)) proxy.held(type).set(name, version);
    proxy.held("virtualHost").delete(lackingHost);
    away.add(proxy);
    return proxy;
  });

  const before = { cpuMs: await cpuMs(plane.pid), ...(await memory(plane.pid)) };
  // Nothing is sent until this loop has encoded all requests.
  for (const proxy of returning) proxy.connect(target);
  const beganMs = performance.now();
  const waitsMs: number[] = [];
  while (away.size > 0) {
    const changedMs = performance.now();
    await Promise.all([once(answers, "endpoint"), plane.call("moveEndpoint", { port: 3001 + waitsMs.length })]);
    waitsMs.push(performance.now() - changedMs);
    await pause(500);
  }
  const returnMs = performance.now() - beganMs;
  console.log({
    clients,
    services,
    ended,
    returnMs: round(returnMs),
    cpuMs: round((await cpuMs(plane.pid)) - before.cpuMs),
    longestWaitMs: round(Math.max(...waitsMs)),
    waitShare: round(Math.max(...waitsMs) / returnMs, 3),
    peakBeforeMiB: round(before.peakMiB),
    peakMiB: round((await memory(plane.pid)).peakMiB),
  });
  for (const proxy of [stayed, ...returning]) proxy.close();
  await plane.stop();
  return ended === 0 ? 0 : 1;
}
