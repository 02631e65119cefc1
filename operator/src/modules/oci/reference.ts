import { ModuleFault } from "../fault.ts";

/** Where an image is. */
export type ImageReference = {
  /** `host` or `host:port` of the registry's API. */
  readonly registry: string;
  readonly repository: string;
  readonly tag: string | undefined;
  /** `sha256:` and 64 hex digits. */
  readonly digest: string | undefined;
};

// https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md#pulling-manifests
const component = "[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*";
const pattern = new RegExp(
  `^(?<registry>[A-Za-z0-9.-]+(?::\\d{1,5})?|\\[[0-9a-fA-F:]+\\](?::\\d{1,5})?)/(?<repository>${component}(?:/${component})*)(?::(?<tag>\\w[\\w.-]{0,127}))?(?:@(?<digest>sha256:[a-f0-9]{64}))?$`,
);
const maxLength = 1_024;

/** Reads `registry/repository:tag@digest`. Names of Docker Hub may be short, as for Docker. */
export function parseImageReference(text: string): ImageReference {
  const [first = "", ...rest] = text.split("/");
  const namesRegistry = rest.length > 0 && (/[.:[]/.test(first) || first === "localhost");
  const full = namesRegistry ? text : `docker.io/${text}`;
  const groups = text.length > maxLength ? undefined : pattern.exec(full)?.groups;
  const { registry, repository, tag, digest } = groups ?? {};
  if (registry === undefined || repository === undefined)
    throw new ModuleFault("NotFound", `"${text.slice(0, 100)}" names no image: registry/repository:tag is expected`);
  const isHub = ["docker.io", "index.docker.io"].includes(registry);
  return {
    registry: isHub ? "registry-1.docker.io" : registry,
    repository: isHub && !repository.includes("/") ? `library/${repository}` : repository,
    tag: tag ?? (digest === undefined ? "latest" : undefined),
    digest,
  };
}

/** Formats a reference as users write it, for messages. */
export const formatImageReference = ({ registry, repository, tag, digest }: ImageReference): string =>
  `${registry}/${repository}${tag === undefined ? "" : `:${tag}`}${digest === undefined ? "" : `@${digest}`}`;
