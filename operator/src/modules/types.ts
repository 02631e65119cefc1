// The types for fetching the wasm and dynamic (native) modules of TrafficExtensions. A revision is one build with its
// settings. A trial loads a new revision in a separate Envoy without traffic, before the serving Envoys get it.
import type { DatabaseKind } from "../core/envoy-facts/index.ts";
import type { Sensitive } from "../core/lib/index.ts";

/** Code for Envoy that an extension needs. Equal requests share one download. */
export type ModuleRequest = {
  readonly kind: /** A shared library, which Envoy loads into its own process. */
    | "native"
    /** WebAssembly, the same for every platform. */
    | "wasm";
  /** What the code does in Envoy: a native module must export the hooks for it. */
  readonly use: "http" | "network";
  /** `oci://`, `http://`, `https://` or `file://`. `{ENVOY_VERSION}` stands for the proxy's version, as `1.40`. */
  readonly url: string;
  /** The expected hash, as 64 lower-case hex digits. Always present for a native module. */
  readonly sha256?: string;
  /** Default: `Always` for an OCI image with the tag `latest`, and else `IfNotPresent`. */
  readonly pullPolicy?: "IfNotPresent" | "Always";
  /** The extension's `resourceVersion`. Under `Always`, a change triggers a new pull. */
  readonly revision?: string;
  /** The registry's credentials, as in a Secret of type `kubernetes.io/dockerconfigjson`. Undefined: none. */
  readonly pullSecret?: Sensitive;
  /** The `major.minor` of Envoy that the author says the module was built for, where no image annotation can. */
  readonly builtForEnvoy?: string;
  /** Whether an Envoy that cannot load the module lets requests through. Default: it denies them. */
  readonly failOpen?: boolean;
  /** `TrafficExtension namespace/name`, for logs and messages. Ignored when requests are compared. */
  readonly requester: string;
};

/** The kinds of files that are fetched and cached: modules, and GeoIP databases. */
export type FileKind = ModuleRequest["kind"] | DatabaseKind;

export type FileRequest = Omit<ModuleRequest, "kind"> & {
  readonly kind: FileKind;
  /** The header `Authorization`, for http(s). */
  readonly authorization?: Sensitive;
};

export const fileSuffixes: Readonly<Record<FileKind, string>> = {
  native: ".so",
  wasm: ".wasm",
  country: ".mmdb",
  asn: ".mmdb",
};

export type WantedModule = {
  readonly request: ModuleRequest;
  readonly policy: ModulePolicy;
  /**
   * The extension's settings, such as the filter's configuration in JSON. The store returns them in `ReadyModule`, so
   * that an old build keeps its old settings until the new build is ready.
   */
  readonly settings?: string;
  readonly values?: ModuleValues;
  /** Whether the module refuses or authenticates requests, so that traffic must not pass while its file is late. */
  readonly isGuard?: boolean;
  /** Keys of the configurations that use the module. Only their Envoys may download it. */
  readonly proxies?: readonly string[];
  /** A value that changes with each edit of the extension. */
  readonly edition?: string;
  /** Distinguishes the extension from an earlier one of the same name. */
  readonly uid?: string;
  /** How the GatewayClass runs its Envoys. The Envoy of the module's trial runs in the same way. */
  readonly envoy?: {
    readonly image?: string;
    readonly imagePullSecrets?: readonly string[];
    readonly env?: Readonly<Record<string, string>>;
    readonly tolerations?: readonly object[];
    readonly patches?: readonly { readonly kind: string; readonly value: object }[];
  };
  /** How long a new revision runs on one canary Envoy of a Gateway before the others get it. */
  readonly firstEnvoyMs?: number;
  /** Whether the module is fetched only for a trial, and the proxies do not get it. */
  readonly isCandidate?: boolean;
  /** Set for an earlier build that stands in for the wanted one, which may have overwritten its file. */
  readonly isFallback?: boolean;
  /**
   * The CPU architectures on which this revision of a dynamic module has had its trial, with the result. The build for
   * any other architecture must wait for a trial. Undefined if no build needs one.
   */
  readonly processors?: Readonly<Record<string, { readonly failure?: ModuleFailure }>>;
  /** The clusters that the code may call. */
  readonly callouts?: readonly string[];
  /** The settings that single routes use in place of `settings`. */
  readonly overrides?: readonly RouteSettings[];
};

/** The values of an extension's `valuesFrom`. */
export type ModuleValues = {
  /** Identifies the current values: by resourceVersions in a cluster, and by short hashes for files. */
  readonly version: string;
  /** By version, then by the field that a value fills: the current version, and those of the last good revisions. */
  readonly byVersion: Readonly<Record<string, Readonly<Record<string, Sensitive>>>>;
  readonly hasSecrets: boolean;
};

/** A route's override of an extension's settings. The default `filterName` is that of the extension. */
export type RouteSettings = { readonly config: string; readonly filterName?: string };

/** An override that Envoys must not get: it has failed its trial (`failure`), or is still on trial. */
export type WithheldOverride = RouteSettings & { readonly failure?: ModuleFailure };

/** The administrator's settings for modules, from a MeshConfig. */
export type ModulePolicy = {
  readonly delivery: "Mirror" | "Agent";
  /** False: a native module for another or an unknown version of Envoy is loaded too, with a warning. */
  readonly enforceEnvoyVersion: boolean;
  readonly maxBytes: number;
  /** `major.minor` of the Envoy that will load it, until the proxies report their versions. */
  readonly envoyVersion: string;
  /** The CPU architecture of Envoys that do not report theirs, as OCI names it. Default: that of this machine. */
  readonly architecture?: string;
  readonly fetch?: FetchPolicy;
  /** The signatures that modules need. If undefined, they need none. */
  readonly signatures?: SignaturePolicy | undefined;
};

/** A module needs a signature by one of these signers. */
export type SignaturePolicy = {
  /** Public keys, in PEM. */
  readonly publicKeys?: readonly string[];
  readonly identities?: readonly {
    readonly issuer: string;
    readonly subject?: string;
    readonly subjectRegex?: string;
    readonly sourceRepository?: string;
  }[];
  /** Sigstore's trust root as JSON, which vouches for `identities`. Default: that of Sigstore's public instance. */
  readonly trustRoot?: string;
};

/** Which servers modules may come from. */
export type FetchPolicy = {
  /** PEM, trusted in addition to the system's CAs. */
  readonly caCertificates?: string;
  readonly insecureHosts?: readonly string[];
  readonly allowedCIDRs?: readonly string[];
  readonly blockedCIDRs?: readonly string[];
  readonly proxiedHosts?: readonly string[];
};

export type ModuleFailure = {
  readonly reason: ModuleFailureReason;
  readonly message: string;
  /** Set if an Envoy or its agent cannot get the module, and Envoy runs an earlier build. */
  readonly keepsPrevious?: boolean;
  /** Set if Envoy serves without the module. */
  readonly isLeftOut?: boolean;
};

/** Whether the connected Envoys of one configuration, version and CPU architecture can load a module. */
export type ProxyCompatibility = {
  readonly proxy: string;
  readonly envoyVersion: string;
  /** Set if their architecture differs from the policy's. */
  readonly architecture?: string;
  readonly failure?: ModuleFailure;
};

/** A module is ready as soon as Envoys of one version and architecture can load it. */
export type ModuleState = ModuleProgress & {
  readonly proxies?: readonly ProxyCompatibility[];
  readonly withheld?: readonly WithheldOverride[];
  /** Has the values of the serving revision, also if its Secret or ConfigMap has changed since. */
  readonly values?: ModuleValues;
};

type ModuleProgress =
  /** A download or a trial is under way. `awaits` says what the trial waits for. */
  | { readonly kind: "pending"; readonly isOnTrial?: true; readonly awaits?: string; readonly previous?: ReadyModule }
  | ReadyModule
  /** The store retries with backoff if that can help, and the state changes when a retry succeeds. */
  | {
      readonly kind: "failed";
      readonly reason: ModuleFailureReason;
      readonly message: string;
      /** The key's previous module, which stays available until the new one is ready. */
      readonly previous?: ReadyModule;
    };

export type ReadyModule = {
  readonly kind: "ready";
  /** Hash of the file that Envoy loads. */
  readonly sha256: string;
  /** The settings of the request for which the module was prepared. */
  readonly settings?: string;
  readonly source: ModuleSource;
  /** Whether a native module accepts per-route configuration. If not, Envoy rejects a route table that has some. */
  readonly acceptsRouteConfig: boolean;
  /** Set if the module starts threads. Envoy must then not unload it, or they would crash the process. */
  readonly startsThreads?: boolean;
  /** The id of the signature policy that it has passed, if any. */
  readonly verifiedUnder?: string;
  /** The builds that served before, the latest first. Routes keep their configuration for them while Envoys switch. */
  readonly replaced?: readonly ReadyModule[];
  /**
   * Set if an earlier operator process has verified the file, but this process does not have it. Only Envoys that have
   * the file already can run it.
   */
  readonly isLost?: boolean;
  /** Why the module may still fail, such as a version mismatch that is not enforced. */
  readonly warning?: string;
  /** Why the module serves without a trial. */
  readonly untried?: string;
  /**
   * The key of a configuration one of whose Envoys has crashed with this module. The crash does not cause a withdrawal,
   * because a webhook or a person had changed that pod.
   */
  readonly ignoredCrashAt?: string;
  /**
   * Set while the module is on trial again, because its GatewayClass has a new Envoy image or environment. Gateways get
   * that change only after the module has passed.
   */
  readonly isOnRetrial?: true;
  /** Set while only canary Envoys run this revision: which ones, and for how long. */
  readonly first?: { readonly envoys: readonly string[]; readonly durationMs: number };
};

/** Where Envoy gets the file. */
export type ModuleSource =
  /** Envoy reads the file from the cache of this process. */
  | { readonly kind: "file"; readonly path: string }
  /** Envoy downloads the file from the operator's mirror, through a cluster of its bootstrap. */
  | { readonly kind: "http"; readonly url: string; readonly cluster: string };

export const failureReasons = [
  // No response, or an error of the server.
  "FetchFailed",
  "Unauthorized",
  "NotFound",
  "ChecksumMismatch",
  // The policy asks for a signature, and there is none, or none that it accepts.
  "SignatureMissing",
  "SignatureInvalid",
  // Built for another or an unknown version of Envoy.
  "IncompatibleVersion",
  // No build for the proxy's CPU architecture.
  "IncompatiblePlatform",
  // Envoy's image lacks a library that the module links, or has an older version.
  "MissingLibrary",
  // No module in the image, not an ELF file, or hooks are missing.
  "InvalidModule",
  "TooLarge",
  // An address or scheme that modules may not come from.
  "Forbidden",
  // This reason and the next ones say what happened to the Envoy of a trial.
  "Rejected",
  "Crashed",
  "TimedOut",
  // An Envoy crashed soon after it got the module.
  "CrashedInTraffic",
  // The canary Envoy returned clearly more 5xx responses than the others.
  "FailedInTraffic",
] as const;

export type ModuleFailureReason = (typeof failureReasons)[number];

/** The wanted modules and their states. */
export type ModuleStore = {
  /** Replaces the set of wanted modules, by the caller's keys. Starts new downloads and releases unused modules. */
  readonly want: (modules: ReadonlyMap<string, WantedModule>) => void;
  /** The state of a wanted module, without waiting. Undefined if the key is not wanted. */
  readonly state: (key: string) => ModuleState | undefined;
  /** Calls `listener` with the keys whose state has changed. Returns a function that unsubscribes. */
  readonly onChange: (listener: (keys: readonly string[]) => void) => () => void;
  readonly close: () => Promise<void>;
};
