// What the operator and the charts that install it must agree on.

/**
 * The name of an image's copy in a registry, such as `registry.internal` or `registry.internal/mirror`. An image that
 * is on that host already keeps its name.
 */
export function imageIn(registry: string, image: string): string {
  if (image.split("/")[0] === registry.split("/")[0]) return image;
  return `${registry}/${image.replace(/^(localhost|[^/.:]*[.:][^/]*)\//, "")}`;
}
