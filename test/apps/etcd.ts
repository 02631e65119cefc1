import { freePort } from "../support/free-port.ts";
import { type Application, type Check, withoutLogin } from "./application.ts";
import { condaProgram, shell } from "./programs.ts";

const withClient =
  (lines: string): Check =>
  async ({ origin, run }) =>
    run(shell(lines), {
      ctl: await condaProgram("etcdctl"),
      ETCDCTL_ENDPOINTS: origin,
      ETCDCTL_COMMAND_TIMEOUT: "60s",
      ETCDCTL_DIAL_TIMEOUT: "60s",
    });

export const etcd: Application = {
  name: "etcd, with etcdctl (gRPC)",
  start: async ({ port, serve }) => {
    const [clients, peers] = [port, await freePort()].map((each) => `http://127.0.0.1:${each}`);
    await serve([
      await condaProgram("etcd"),
      `--listen-client-urls=${clients}`,
      `--advertise-client-urls=${clients}`,
      `--listen-peer-urls=${peers}`,
      `--initial-advertise-peer-urls=${peers}`,
      `--initial-cluster=default=${peers}`,
    ]);
  },
  appProtocol: "kubernetes.io/h2c",
  cure: { text: "`appProtocol: kubernetes.io/h2c`, also for a plain route; its own login", patches: withoutLogin },
  checks: {
    "stores and reads a large value": withClient(
      "seq 100000 > value; $ctl put $ID < value; $ctl get $ID --print-value-only | head -100000 | cmp - value",
    ),
    "reports the server's error": withClient("$ctl lease revoke 1234 2>&1 | grep 'lease not found'"),
    "watches a key until its lease of 12 s ends": withClient(`
      $ctl put $ID a --lease=$($ctl lease grant 12 | cut -d' ' -f2)
      exec 3< <(exec timeout 60 $ctl watch --rev=1 $ID); trap "kill $!" EXIT
      grep -m1 DELETE <&3`),
    "streams a snapshot": withClient("$ctl snapshot save saved; $ctl snapshot status saved"),
  },
};
