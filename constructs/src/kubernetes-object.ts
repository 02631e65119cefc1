import { findKind, groupOf } from "@gatewright/crd-types";
import { ApiObject, type ApiObjectMetadata, JsonPatch, Lazy, Names } from "cdk8s";
import { Construct } from "constructs";
import { writeBeforeTargets } from "./guard-order.ts";
import { textAt } from "./json.ts";
import { restoreNulls } from "./nulls.ts";
import { knownOptions } from "./options.ts";
import { isPortable } from "./origins.ts";
import { dropOwnPorts } from "./own-ports.ts";
import { type Resolution, resolve } from "./resolve.ts";
import { settingsKey } from "./settings.ts";
import type { Referable, Struct } from "./shapes.ts";
import { validateOnce } from "./synthesis.ts";
import { onceWhileUnchanged, whileUnchanged } from "./unchanged.ts";

/** The fields that an author sets: all but those that the construct or the cluster fills in. */
export type ObjectProps<Manifest> = Omit<Manifest, "apiVersion" | "kind" | "metadata" | "status"> & {
  readonly metadata?: ApiObjectMetadata;
};

type Identity<Kind extends string = string> = { readonly apiVersion: string; readonly kind: Kind };

const resolvers = new WeakMap<object, () => Resolution>();
const givenSpecs = new WeakMap<object, unknown>();
const unnamed = new WeakSet<object>();

let onCreate: ((object: ApiObject) => void) | undefined;

/** Lets the checks see each new object. This module must not import them, because they take long to load. */
export function watchObjects(watcher: (object: ApiObject) => void): void {
  onCreate = watcher;
}

/** The spec that an object has now, with its references and their problems. */
export const resolutionOf = onceWhileUnchanged(
  (object: object): Resolution => resolvers.get(object)?.() ?? { value: undefined, problems: [], uses: [] },
);

/** The spec that was passed to an object, with its constructs and late values unresolved. */
export const givenSpecOf = (object: object): unknown => givenSpecs.get(object);

/** Whether the object's name comes from its place in the tree of constructs. */
export const hasGeneratedName = (object: object): boolean => unnamed.has(object);

const errorsOf = (object: object): string[] =>
  resolutionOf(object).problems.flatMap(({ severity, field, message }) =>
    severity === "error" ? `${field}: ${message}` : [],
  );

/**
 * The base class of the generated constructs.
 *
 * @example
 * ```ts
 * // Each kind inherits `fromName`, which refers to an object that the app does not define.
 * const certificate = gw.Secret.fromName("shop-tls");
 * gateway.addListener("https", gw.Listener.https({ certificates: [certificate] }));
 * ```
 */
export abstract class KubernetesObject<
  Props extends { readonly metadata?: ApiObjectMetadata },
  Kind extends string = string,
> extends ApiObject {
  /**
   * Refers to an object of this kind that exists in the cluster, but that the app does not define. References accept it
   * like a construct, and synthesis does not warn that it is missing. Without `namespace`, it is in the namespace of
   * the object that refers to it.
   */
  static fromName<Kind extends string>(
    this: Identity<Kind>,
    name: string,
    options: { readonly namespace?: string } = {},
  ): Referable<Kind> {
    const metadata = knownOptions(`${this.kind}.fromName`, options, ["namespace"]);
    return { apiGroup: groupOf(this.apiVersion), kind: this.kind, name, metadata };
  }

  /**
   * Tells the compiler the object's kind, so that it can check references to the object. It has no value at run time.
   */
  declare readonly kindOfTarget?: Kind;

  readonly #props: Props;

  protected constructor(
    scope: Construct,
    id: string,
    { apiVersion, kind }: Identity,
    props: Props,
    shape?: Struct<unknown, unknown>,
  ) {
    const isGlobal = findKind(apiVersion, kind)?.scope === "Cluster";
    const [spec, specShape] = [Reflect.get(props, "spec"), shape?.fields["spec"]];
    const resolveSpec =
      specShape &&
      (() =>
        resolve(specShape, spec, "spec", {
          kind,
          namespace: isGlobal ? undefined : (props.metadata?.namespace ?? this.chart.namespace),
          takesAnyKind: this.node.tryGetContext(settingsKey) === false,
          isPortable: isPortable(apiVersion),
        }));
    const resolved = resolveSpec && { spec: Lazy.any({ produce: () => resolutionOf(this).value }) };
    super(scope, id, { ...props, ...resolved, ...namedBySigner(scope, id, kind, props), apiVersion, kind });
    this.#props = props;
    givenSpecs.set(this, spec);
    if (props.metadata?.name === undefined) unnamed.add(this);
    if (resolveSpec !== undefined) {
      resolvers.set(this, resolveSpec);
      validateOnce(this, () => errorsOf(this));
      // cdk8s has no other hook between the app's last change and the sorting of its objects.
      if (kind === "HTTPFilter" || kind === "TrafficExtension")
        validateOnce(this, () => (writeBeforeTargets(this, resolveSpec()), []));
    }
    // cdk8s applies a chart's namespace to all its objects, so it must be removed from cluster-scoped ones.
    const isMisplaced = this.chart.namespace !== undefined && props.metadata?.namespace === undefined;
    if (isMisplaced && isGlobal) this.addJsonPatch(JsonPatch.remove("/metadata/namespace"));
    onCreate?.(this);
  }

  override toJson(): ReturnType<ApiObject["toJson"]> {
    return whileUnchanged(() => this.#write());
  }

  #write(): ReturnType<ApiObject["toJson"]> {
    const failure = (problems: readonly string[], cause?: unknown) =>
      new TypeError(problems.map((problem) => `[${this.node.path}] ${problem}`).join("\n"), { cause });
    const errors = errorsOf(this);
    if (errors.length > 0) throw failure(errors);
    try {
      const manifest = super.toJson();
      dropOwnPorts(manifest);
      restoreNulls(manifest, () => resolutionOf(this).value ?? givenSpecOf(this));
      return manifest;
    } catch (error) {
      // cdk8s does not name the field when it meets a value that it cannot write.
      const misplaced = misplacedIn({ ...this.#props, ...specOf(this) }, "", String(error));
      throw misplaced.length > 0 ? failure(misplaced, error) : error;
    }
  }
}

/** The name of a ClusterTrustBundle must begin with that of its signer. */
function namedBySigner(scope: Construct, id: string, kind: string, props: { readonly metadata?: ApiObjectMetadata }) {
  const signer = kind === "ClusterTrustBundle" ? textAt(props, "spec.signerName") : undefined;
  if (!signer || props.metadata?.name !== undefined) return {};
  return {
    metadata: { ...props.metadata, name: `${signer.replaceAll("/", ":")}:${Names.toDnsLabel(scope, { extra: [id] })}` },
  };
}

function specOf(object: object): { readonly spec?: unknown } {
  const resolution = resolvers.get(object)?.();
  return resolution === undefined ? {} : { spec: resolution.value };
}

/** Names the fields that hold the class instance that `complaint` is about, such as a construct or a Duration. */
function misplacedIn(value: unknown, field: string, complaint: string): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((item, index) => misplacedIn(item, `${field}[${index}]`, complaint));
  const type = value.constructor?.name;
  if (type === "Object")
    return Object.entries(value).flatMap(([name, inner]) =>
      misplacedIn(inner, field === "" ? name : `${field}.${name}`, complaint),
    );
  const path = Construct.isConstruct(value) ? ` (${value.node.path})` : "";
  return complaint.includes(`'${type}'`) ? [`${field}: takes no ${type}${path}`] : [];
}
