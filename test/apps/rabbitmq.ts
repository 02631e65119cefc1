import { writeFile } from "node:fs/promises";
import path from "node:path";
import { freePort } from "../support/free-port.ts";
import { fromCondaForge } from "../support/install-once.ts";
import { needProgram } from "../support/needs.ts";
import { type Application, type Check, withoutLogin } from "./application.ts";
import { shell } from "./programs.ts";

/** `api METHOD PATH [JSON]` calls the management API with RabbitMQ's own password. `%2F` is its default virtual host. */
const withApi =
  (lines: string): Check =>
  ({ run }) =>
    run(shell(`api() { curl -sSf -u rabbit:carrot -X "$1" "$ORIGIN/api/$2" \${3:+--json "$3"}; }\n${lines}`));

export const rabbitmq: Application = {
  name: "RabbitMQ's management, with curl",
  start: async ({ folder, port, serve }) => {
    needProgram("micromamba");
    const programs = await fromCondaForge(["rabbitmq-server=4.2.5"]);
    const inFolder = (name: string) => path.join(folder, name);
    const settings = {
      "listeners.tcp": "none",
      "distribution.listener.interface": "127.0.0.1",
      "management.tcp.ip": "127.0.0.1",
      "management.tcp.port": port,
      default_user: "rabbit",
      default_pass: "carrot",
    };
    await writeFile(
      inFolder("rabbitmq.conf"),
      Object.entries(settings)
        .map((each) => `${each.join(" = ")}\n`)
        .join(""),
    );
    await writeFile(inFolder("plugins"), "[rabbitmq_management].");
    // Erlang would otherwise start its port mapper as a daemon, which outlives the test.
    await serve(shell("trap 'kill $(jobs -p); wait' EXIT; epmd & rabbitmq-server & wait $!"), {
      PATH: `${programs}:${process.env["PATH"]}`,
      ERL_EPMD_ADDRESS: "127.0.0.1",
      ERL_EPMD_PORT: String(await freePort()),
      RABBITMQ_DIST_PORT: String(await freePort()),
      RABBITMQ_NODENAME: "rabbit@localhost",
      RABBITMQ_CONFIG_FILE: inFolder("rabbitmq.conf"),
      RABBITMQ_ENABLED_PLUGINS_FILE: inFolder("plugins"),
      RABBITMQ_MNESIA_BASE: inFolder("data"),
      RABBITMQ_LOG_BASE: inFolder("logs"),
    });
  },
  cure: { text: "its own login", patches: withoutLogin },
  checks: {
    "serves its pages, and checks its own password": withApi(`
      curl -sSf $ORIGIN/ | grep 'RabbitMQ Management'
      api GET whoami | grep '"name":"rabbit"'
      test $(curl -so /dev/null -w '%{http_code}' -u rabbit:wrong $ORIGIN/api/whoami) = 401`),
    "passes a message through a queue with # and / in its name": withApi(`
      queue=queues/%2F/$ID%23a%2Fb
      api PUT $queue '{"durable": true}'
      api POST exchanges/%2F/amq.default/publish \\
        '{"routing_key": "'$ID'#a/b", "payload": "hello", "payload_encoding": "string", "properties": {}}' | grep true
      api POST $queue/get '{"count": 1, "ackmode": "ack_requeue_false", "encoding": "auto"}' | grep hello
      api DELETE $queue
      api GET $queue 2>&1 | grep 'error: 404'`),
  },
};
