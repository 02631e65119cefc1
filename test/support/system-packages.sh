#!/usr/bin/env bash
# Tests use real peers: a registry for modules, nginx for imports, a browser for the dashboard, Redis for rate limits, Prometheus for metrics, Pebble for ACME, Squid as a forward proxy, OpenSSL for revocation lists, Apache and litmus for WebDAV, Valgrind to count instructions, and the kernel's tools for mesh and lab.
# As root on Debian this installs them; elsewhere it names them.
packages=(apache2-bin chromium conntrack curl docker-registry iproute2 libnginx-mod-http-headers-more-filter libnginx-mod-stream litmus nftables nginx openssl pebble prometheus redis-server squid valgrind)

# Prints one of apt's lines every ten seconds.
show_progress() {
  local line next=$((SECONDS + 10))
  while read -r line; do
    if ((SECONDS >= next)); then echo "- $line" >&2 && next=$((SECONDS + 10)); fi
  done
}

dpkg --status "${packages[@]}" >/dev/null 2>&1 && exit
if [[ "$(id -u)" == 0 ]] && command -v apt-get >/dev/null; then
  echo "installing ${packages[*]}" >&2
  export DEBIAN_FRONTEND=noninteractive
  set -o pipefail
  timeout 120 apt-get -qq update && timeout 900 apt-get -q install --yes --no-install-recommends "${packages[@]}" </dev/null | show_progress && exit
fi
echo "some tests need these Debian packages, or their equivalents: ${packages[*]}" >&2
