// What Envoy does when memory runs short: docs/reference/proxies.md#memory
// https://www.envoyproxy.io/docs/envoy/latest/configuration/operations/overload_manager/overload_manager
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import {
  type OverloadManagerSchema,
  ScaleTimersOverloadActionConfig_TimerType as Timer,
  ScaleTimersOverloadActionConfigSchema,
} from "@gatewright/crd-types/proto/envoy/config/overload/v3/overload_pb";
import { CgroupMemoryConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/resource_monitors/cgroup_memory/v3/cgroup_memory_pb";
import { DownstreamConnectionsConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/resource_monitors/downstream_connections/v3/downstream_connections_pb";
import { FixedHeapConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/resource_monitors/fixed_heap/v3/fixed_heap_pb";
import { defaultHeapBytes, heapShare } from "../core/ir/index.ts";
import { type Init, packAny } from "../core/proto/index.ts";
import { typedFilter } from "./typed-config.ts";

export type OverloadOptions = {
  /** The limit of concurrent client connections; Envoy closes further ones at once. Default: 50,000. */
  readonly maxConnections?: number;
  /** Envoy's heap limit. From 70 % it ends the streams that hold most, and at 98 % it rejects new requests. Default: 2 GiB. */
  readonly maxHeapBytes?: number;
  /**
   * A second heap limit: `heapShare` of the container's memory. It applies if Envoy is started with the runtime key
   * `runtimeKey`, which states that memory in bytes.
   */
  readonly containerMemory?: { readonly runtimeKey: string; readonly heapShare: number };
  /**
   * Also acts on all memory of Envoy's cgroup, which includes the kernel's buffers of its sockets, and the page cache of
   * the files that it writes. Envoy does not start if `/sys/fs/cgroup` lacks the files of a memory controller.
   */
  readonly watchesCgroup?: boolean;
};

const connectionMonitor = "envoy.resource_monitors.global_downstream_max_connections";
const cgroupMonitor = "envoy.resource_monitors.cgroup_memory";

const thresholdTrigger = (name: string, value: number) =>
  ({ name, triggerOneof: { case: "threshold", value: { value } } }) as const;

const scaledTrigger = (name: string, scalingThreshold: number, saturationThreshold: number) =>
  ({ name, triggerOneof: { case: "scaled", value: { scalingThreshold, saturationThreshold } } }) as const;

/** Shortens the timeouts as the pressure grows, down to `ms`. So those who have been silent longest go first. */
const scaleTimersConfig = (ms: number, ...timers: readonly Timer[]) =>
  packAny(ScaleTimersOverloadActionConfigSchema, {
    timerScaleFactors: timers.map(
      (timer) => ({ timer, overloadAdjust: { case: "minTimeout", value: durationFromMs(ms) } }) as const,
    ),
  });

export function buildOverloadManager({
  maxConnections = 50_000,
  maxHeapBytes = defaultHeapBytes,
  containerMemory,
  watchesCgroup = false,
}: OverloadOptions): Init<typeof OverloadManagerSchema> {
  const connections = packAny(DownstreamConnectionsConfigSchema, {
    maxActiveDownstreamConnections: BigInt(maxConnections),
  });
  const heap = {
    name: "envoy.resource_monitors.fixed_heap",
    share: 1,
    config: { maxHeapSizeBytes: BigInt(maxHeapBytes) },
  };
  // A trigger ends at 100 % of its monitor. With this one, a step can go beyond the heap's limit.
  const heapWithReserve = {
    name: "heap_and_reserve",
    share: heapShare,
    config: { maxHeapSizeBytes: BigInt(Math.floor(maxHeapBytes / heapShare)) },
  };
  // The container's limit has a heap monitor too, because not every Envoy can watch its cgroup.
  const container = [containerMemory ?? []].flat().map((limit) => ({
    name: "container_memory",
    share: limit.heapShare,
    config: {
      maxHeapSizeBytesRuntime: { runtimeKey: limit.runtimeKey, defaultValue: BigInt(Number.MAX_SAFE_INTEGER) },
    },
  }));
  const [heapMonitors, reserveMonitors] = [
    [heap, ...container],
    [heapWithReserve, ...container],
  ];
  const heapAbove = (level: number) => heapMonitors.map(({ name, share }) => thresholdTrigger(name, level * share));
  const heapBetween = (from: number, to: number) =>
    heapMonitors.map(({ name, share }) => scaledTrigger(name, from * share, to * share));
  // Returning 503 frees no socket, and a closed socket keeps its unsent data for a while. So the cgroup triggers no 503.
  const cgroups = watchesCgroup ? [cgroupMonitor] : [];
  const cgroupAbove = (level: number) => cgroups.map((name) => thresholdTrigger(name, level));
  const cgroupBetween = (from: number, to: number) => cgroups.map((name) => scaledTrigger(name, from, to));
  return {
    // A worker resets at most 50 streams in each interval, and that must keep up with the streams that it starts.
    refreshInterval: durationFromMs(20),
    resourceMonitors: [
      typedFilter(connectionMonitor, connections),
      ...cgroups.map((name) => typedFilter(name, packAny(CgroupMemoryConfigSchema, {}))),
      ...[heapWithReserve, ...heapMonitors].map(({ name, config }) =>
        typedFilter(name, packAny(FixedHeapConfigSchema, config)),
      ),
    ],
    actions: [
      // The cgroup counts free heap until Envoy returns it.
      { name: "envoy.overload_actions.shrink_heap", triggers: [...heapAbove(0.9), ...cgroupAbove(0.75)] },
      { name: "envoy.overload_actions.disable_http_keepalive", triggers: heapAbove(0.95) },
      { name: "envoy.overload_actions.stop_accepting_requests", triggers: heapAbove(0.98) },
      // Envoy resets streams only when the level of this action changes, so its scale ends with the container's memory.
      {
        name: "envoy.overload_actions.reset_high_memory_stream",
        triggers: [
          ...reserveMonitors.map(({ name, share }) => scaledTrigger(name, 0.7 * share, 1)),
          ...cgroupBetween(0.7, 1),
        ],
      },
      // An HTTP/2 connection needs some seconds to close, and more arrive meanwhile. So this scale is short.
      {
        name: "gatewright.close_idle_connections",
        triggers: [...heapBetween(0.7, 0.71), ...cgroupBetween(0.8, 0.81), scaledTrigger(connectionMonitor, 0.8, 0.9)],
        typedConfig: scaleTimersConfig(2_000, Timer.HTTP_DOWNSTREAM_CONNECTION_IDLE),
      },
      // Envoy cannot tell what a stream of HTTP/1.1 or HTTP/3 holds, only that it makes no progress.
      {
        name: "gatewright.end_idle_streams",
        triggers: [...heapBetween(0.8, 0.85), ...cgroupBetween(0.8, 0.85)],
        typedConfig: scaleTimersConfig(5_000, Timer.HTTP_DOWNSTREAM_STREAM_IDLE, Timer.HTTP_DOWNSTREAM_STREAM_FLUSH),
      },
      // The timeouts above need seconds to free memory, in which a crowd could take the heap to the 503. So new
      // connections wait in the kernel's backlog meanwhile. Nothing else bounds those of TCPRoutes and TLSRoutes.
      // The probe port is exempt, unless Envoy is already this full when it opens that port: it then never gets ready.
      {
        name: "envoy.overload_actions.stop_accepting_connections",
        triggers: [...heapAbove(0.9), ...cgroupAbove(0.88)],
      },
    ],
    // Streams fall into eight classes, from 4 KiB to 512 KiB and more. Each eighth of the scale adds the next smaller one.
    bufferFactoryConfig: { minimumAccountToTrackPowerOfTwo: 12 },
  };
}
