/** Whether the list names the URL's server, as `host`, `host:port` or `*`. */
export function isListedHost({ hostname, port, protocol }: URL, hosts: readonly string[]): boolean {
  const names = ["*", hostname, `${hostname}:${port || (protocol === "http:" ? 80 : 443)}`];
  return hosts.some((host) => names.includes(host.toLowerCase()));
}

/**
 * Whether the URL's host may be called without TLS. A host counts as loopback only by its name, as in containerd, and
 * not by the address that it resolves to. Otherwise whoever controls DNS could switch TLS off.
 */
export const allowsPlainHttp = (url: URL, insecureHosts: readonly string[]): boolean =>
  /^(localhost|127(\.\d+){3}|\[::1\])$/.test(url.hostname) || isListedHost(url, insecureHosts);
