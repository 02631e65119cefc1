// Squid as a company runs it: it asks for a password, and only it knows the names of the servers outside.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { poll } from "./wait.ts";
import { freePort } from "./free-port.ts";
import { needProgram } from "./needs.ts";

export type ForwardProxyOptions = {
  /** Where it listens. Default: 127.0.0.1. */
  readonly address?: string;
  /** The IP address of each name. The proxy refuses all other servers, and so never asks DNS. */
  readonly hosts: Readonly<Record<string, string>>;
};

export type ForwardProxy = {
  /** With the credentials. */
  readonly url: string;
  readonly port: number;
  /** The requests that have ended, such as `200 CONNECT login.corp.test:443`. */
  readonly requests: () => readonly string[];
  readonly stop: () => Promise<void>;
};

export const proxyPassword = "sesame@4711";

const checkPassword = `while read -r user password; do
  case "$user $password" in "gateway ${proxyPassword}" | "gateway ${encodeURIComponent(proxyPassword)}") echo OK;; *) echo ERR;; esac
done`;

const configOf = (folder: string, socket: string, names: readonly string[]) => `
http_port ${socket}
hosts_file ${folder}/hosts
auth_param basic program /bin/sh ${folder}/password.sh
acl known dstdomain -n ${names.join(" ")}
acl users proxy_auth REQUIRED
http_access allow known users
http_access deny all
logformat short %>Hs %rm %ru
access_log stdio:${folder}/requests short
cache_log /dev/null
cache deny all
pid_filename none
pinger_enable off
visible_hostname localhost
max_filedescriptors 1024
shutdown_lifetime 0 seconds
`;

export async function startForwardProxy({ address = "127.0.0.1", hosts }: ForwardProxyOptions): Promise<ForwardProxy> {
  const program = needProgram("squid");
  const [folder, port] = [await mkdtemp(join(tmpdir(), "gatewright-squid-")), await freePort()];
  // If root starts Squid, it goes on as another user.
  await chmod(folder, 0o1777);
  const lines = Object.entries(hosts).map(([name, ip]) => `${ip} ${name}\n`);
  await writeFile(join(folder, "hosts"), lines.join(""));
  await writeFile(join(folder, "password.sh"), checkPassword);
  await writeFile(join(folder, "squid.conf"), configOf(folder, `${address}:${port}`, Object.entries(hosts).flat()));
  const squid = spawn(program, ["-N", "-n", `test${port}`, "-f", join(folder, "squid.conf")], { stdio: "ignore" });
  const exited = once(squid, "exit");
  await poll("Squid listens", async () => {
    const socket = connect(port, address);
    await once(socket, "connect");
    return socket.destroy();
  });
  return {
    url: `http://gateway:${encodeURIComponent(proxyPassword)}@${address}:${port}`,
    port,
    requests: () =>
      readFileSync(join(folder, "requests"), "utf8")
        .split("\n")
        .filter((line) => /^[1-5]/.test(line)),
    stop: async () => {
      squid.kill();
      await exited;
      await rm(folder, { recursive: true });
    },
  };
}
