// Pairs the objects that generate others, such as Flux's releases and Argo CD's applications, with their output. The
// tools mark what they apply with labels or annotations, and so do their renderers.
import { fieldAt, type Fields, fieldOf, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import type { ObjectIdentity } from "./finding.ts";

type GitOpsObject = ObjectIdentity & { readonly value: Fields };

const fluxGroups = ["helm.toolkit.fluxcd.io", "kustomize.toolkit.fluxcd.io", "resourceset.fluxcd.controlplane.io"];

/**
 * The tracking IDs that name an object's generator, from its labels, annotations and owner references, the most
 * specific first.
 */
function trackingIdsOfOutput({ value: { metadata } }: GitOpsObject): readonly string[] {
  const labelsAndAnnotations = {
    ...fieldsOf(fieldOf(metadata, "labels")),
    ...fieldsOf(fieldOf(metadata, "annotations")),
  };
  const text = (key: string) => textOf(labelsAndAnnotations[key]);
  const application = text("argocd.argoproj.io/tracking-id").split(":")[0] || text("argocd.argoproj.io/instance");
  const explicitIds = [
    ...fluxGroups
      .filter((group) => text(`${group}/name`))
      .map((group) => `${group} ${text(`${group}/namespace`)}/${text(`${group}/name`)}`),
    ...(application ? [`application ${application}`] : []),
    ...listOf(fieldOf(metadata, "ownerReferences"))
      .map(fieldsOf)
      .map(({ kind, name }) => `owner ${textOf(kind)} ${textOf(fieldOf(metadata, "namespace"))}/${textOf(name)}`),
  ];
  const instance = text("meta.helm.sh/release-name") || text("app.kubernetes.io/instance");
  if (explicitIds.length > 0 || instance === "") return explicitIds;
  const namespace = text("meta.helm.sh/release-namespace") || textOf(fieldOf(metadata, "namespace"));
  const isOfHelm = text("app.kubernetes.io/managed-by") === "Helm";
  return [...(isOfHelm ? [`release ${namespace}/${instance}`] : []), `instance ${instance}`];
}

/** The namespace that a release or application gives to objects without one. Empty if it gives none. */
export const targetNamespaceOf = ({ kind, namespace, value: { spec } }: GitOpsObject): string =>
  textOf(fieldOf(spec, "targetNamespace") ?? fieldOf(fieldOf(spec, "destination"), "namespace")) ||
  (kind === "HelmRelease" ? namespace : "");

/** The tracking IDs that `trackingIdsOfOutput` finds on the output of this generator. */
function trackingIdsOfGenerator(generator: GitOpsObject): readonly string[] {
  const { group, kind, namespace, name } = generator;
  const spec = fieldsOf(generator.value["spec"]);
  const helmReleaseIds = (release: string) => [
    `release ${targetNamespaceOf(generator)}/${release}`,
    `release /${release}`,
  ];
  switch (`${group} ${kind}`) {
    case "helm.toolkit.fluxcd.io HelmRelease": {
      const byDefault = [textOf(spec["targetNamespace"]), name].filter(Boolean).join("-");
      return [`${group} ${namespace}/${name}`, ...helmReleaseIds(textOf(spec["releaseName"]) || byDefault)];
    }
    case "kustomize.toolkit.fluxcd.io Kustomization":
      return [`${group} ${namespace}/${name}`];
    case "fluxcd.controlplane.io ResourceSet":
      return [`resourceset.${group} ${namespace}/${name}`];
    case "helm.cattle.io HelmChart":
      return helmReleaseIds(name);
    case "argoproj.io Application": {
      const tracked = [`application ${name}`, `application ${namespace}_${name}`];
      const [source, ...others] = listOf(spec["sources"] ?? [spec["source"]])
        .map(fieldsOf)
        .filter(({ chart, path }) => chart ?? path);
      // The instance label does not say which of several sources was rendered, and people also write it by hand.
      if (source === undefined || others.length > 0) return tracked;
      const isPlain = ["chart", "helm", "kustomize", "plugin"].every((field) => source[field] === undefined);
      const release = textOf(fieldOf(source["helm"], "releaseName")) || name;
      return [...tracked, ...helmReleaseIds(release), ...(isPlain ? [`instance ${name}`] : [])];
    }
    default:
      return [`owner ${kind} ${namespace}/${name}`];
  }
}

/** In a repository with several stages, applications with different destinations may have the same name. */
function generatorIdentity({ namespace, name, value: { spec } }: GitOpsObject): string {
  const destination = ["server", "name", "namespace"].map((field) => textOf(fieldAt(spec, "destination", field)));
  return [namespace, name, ...destination].join(" ");
}

/**
 * Returns a function that finds an object's generators among these objects. A tracking ID that fits several generators
 * identifies none.
 */
export function indexGenerators<Each extends GitOpsObject>(
  objects: readonly Each[],
): (object: GitOpsObject) => readonly Each[] {
  const trackedGenerators = objects.flatMap((generator) =>
    trackingIdsOfGenerator(generator).map((trackingId) => ({ mark: trackingId, maker: generator })),
  );
  const byTrackingId = Map.groupBy(trackedGenerators, ({ mark: trackingId }) => trackingId);
  return (object) =>
    trackingIdsOfOutput(object).flatMap((trackingId) => {
      const generators = (byTrackingId.get(trackingId) ?? [])
        .map(({ maker: generator }) => generator)
        .filter((generator) => generator !== object);
      return new Set(generators.map(generatorIdentity)).size === 1 ? generators : [];
    });
}
