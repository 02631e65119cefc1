// The characters allowed in hosts and paths. We check them ourselves, because no API server has checked manifests in
// files.

/** A precise hostname, as Gateway API spells it. */
export const isPreciseHostname = (text: string): boolean =>
  text.length <= 253 && /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/.test(text);

/** A target path: absolute, without query, fragment, spaces or control characters. */
// oxlint-disable-next-line no-control-regex -- control characters are the point
export const isAbsolutePath = (text: string): boolean => /^\/[^\x00-\x20\x7f?#]*$/.test(text) && text.length <= 1024;
