/** Whether the list names the URL's server, as `host`, `host:port` or `*`. */
export function isListedHost({ hostname, port, protocol }: URL, hosts: readonly string[]): boolean {
  const names = ["*", hostname, `${hostname}:${port || (protocol === "http:" ? 80 : 443)}`];
  return hosts.some((host) => names.includes(host.toLowerCase()));
}

/** Loopback counts by its name, as in containerd: whoever answers DNS queries must not be able to switch TLS off. */
export const allowsPlainHttp = (url: URL, insecureHosts: readonly string[]): boolean =>
  /^(localhost|127(\.\d+){3}|\[::1\])$/.test(url.hostname) || isListedHost(url, insecureHosts);
