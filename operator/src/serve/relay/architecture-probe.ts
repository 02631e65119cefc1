// Detects an Envoy's CPU architecture over xDS. Envoy does not report it, and a pod cannot read the labels of its
// node. So a probe, a listener that Envoy always NACKs, asks Envoy to load the dynamic linker of arm64 as a module. On
// arm64 that file is already loaded, and merely lacks a module's functions. On x86-64 it cannot be opened, even if it
// exists. No code runs in either case, and the API server is not needed.
import { create, fromBinary } from "@bufbuild/protobuf";
import { anyPack } from "@bufbuild/protobuf/wkt";
import { DynamicModuleFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/dynamic_modules/v3/dynamic_modules_pb";
import { DeltaDiscoveryRequestSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import type { Clock } from "../../core/lib/index.ts";
import { isModuleNotFoundError, lacksModuleFunction } from "../../core/envoy-facts/index.ts";
import { Probes } from "./probes.ts";
import { readResponseField, typeUrls } from "./response.ts";

/** The ABI of arm64 fixes this path. */
const arm64LinkerPath = "/lib/ld-linux-aarch64.so.1";
/** How long responses wait for the result. A later one still counts. */
const timeoutMs = 10_000;
const archDependentTypes: ReadonlySet<string> = new Set(Object.values(typeUrls));

export class ArchitectureProbe {
  readonly #probes: Probes;
  readonly #clock: Clock;
  readonly #onResult: (architecture: string | undefined) => void;
  readonly #result = Promise.withResolvers<void>();
  #state: "unasked" | "due" | "sent" | "answered" = "unasked";
  #cancelTimeout: (() => void) | undefined;
  /**
   * Whether Envoy has received listeners before. A starting Envoy would mistake a rejected probe for its listeners, and
   * become ready.
   */
  #hasListeners = false;
  /** Whether Envoy had listeners already when it opened this stream. */
  hasReconnected = false;

  /** `onResult` gets the architecture's OCI name, or undefined if Envoy does not respond in time. */
  constructor(send: (framed: Buffer) => void, clock: Clock, onResult: (architecture: string | undefined) => void) {
    this.#probes = new Probes(send, "processor");
    this.#clock = clock;
    this.#onResult = onResult;
  }

  /** Sends the probe as soon as Envoy can take it, and only once. */
  ask(): void {
    if (this.#state !== "unasked") return;
    this.#state = "due";
    this.#sendProbeIfReady();
  }

  observe(bytes: Buffer): void {
    if ((this.#hasListeners && this.#state !== "sent") || !bytes.includes(typeUrls.listener)) return;
    const request = fromBinary(DeltaDiscoveryRequestSchema, bytes);
    if (request.typeUrl !== typeUrls.listener) return;
    this.hasReconnected ||= Object.keys(request.initialResourceVersions).length > 0;
    this.#hasListeners ||= this.hasReconnected || request.responseNonce !== "";
    this.#probes.observe(request);
    this.#sendProbeIfReady();
  }

  /** Resolves when a response may go to Envoy. Undefined if it need not wait for the result. */
  hold(framed: Buffer): Promise<void> | undefined {
    if (this.#state !== "due" && this.#state !== "sent") return undefined;
    const typeUrl = readResponseField(framed, "typeUrl");
    if (!archDependentTypes.has(typeUrl) || (typeUrl === typeUrls.listener && !this.#hasListeners)) return undefined;
    this.#cancelTimeout ??= this.#clock.after(timeoutMs, () => this.#finish(undefined));
    return this.#result.promise;
  }

  close(): void {
    this.#cancelTimeout?.();
  }

  #sendProbeIfReady(): void {
    if (this.#state !== "due" || !this.#hasListeners) return;
    this.#state = "sent";
    const module = {
      specifier: { case: "local", value: { specifier: { case: "filename", value: arm64LinkerPath } } },
    } as const;
    const filter = create(DynamicModuleFilterSchema, { dynamicModuleConfig: { module, doNotClose: true } });
    void this.#probes.load(anyPack(DynamicModuleFilterSchema, filter)).then((error = "") => {
      this.#state = "answered";
      if (isModuleNotFoundError(error, arm64LinkerPath)) this.#finish("amd64");
      else this.#finish(lacksModuleFunction(error) ? "arm64" : undefined);
    });
  }

  #finish(architecture: string | undefined): void {
    this.close();
    this.#onResult(architecture);
    this.#result.resolve();
  }
}
