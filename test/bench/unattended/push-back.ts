// PostgreSQL waits for a lock, and RabbitMQ has a memory alarm, while clients write to them through TCPRoutes.
import { execFile, spawn, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { chmod, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { classWith, joinDocuments, service } from "../../e2e/support/manifests.ts";
import { startMeasuredGateway } from "../../e2e/support/measured-gateway.ts";
import { poll } from "../../support/wait.ts";
import { freePort } from "../../support/free-port.ts";
import { installOnce } from "../../support/install-once.ts";

const run = promisify(execFile);
const patienceMs = 300_000;

type Place = {
  readonly started: AsyncDisposableStack;
  readonly folder: string;
  /** The server's port, and that of its listener at the Gateway. */
  readonly own: number;
  readonly gateway: number;
  readonly seconds: number;
};

function serve(started: AsyncDisposableStack, program: string, args: readonly string[], options: SpawnOptions): void {
  const child = spawn(program, args, { ...options, stdio: "ignore" });
  const exited = once(child, "exit");
  started.defer(async () => {
    child.kill();
    await exited;
  });
}

async function copyBehindLock({ started, folder, own, gateway, seconds }: Place): Promise<boolean> {
  // PostgreSQL refuses to run as root.
  const user = { cwd: folder, ...(process.getuid?.() === 0 && { uid: 65_534, gid: 65_534 }) };
  await run("initdb", ["--no-sync", "--auth=trust", "--username=bench", "data"], user);
  serve(started, "postgres", ["-D", "data", "-h", "127.0.0.1", "-p", String(own), "-k", ""], user);
  const sql = (port: number, command: string) =>
    run("psql", ["-XAt", `postgres://bench@127.0.0.1:${port}/postgres`, "-c", command]);
  await poll("PostgreSQL", () => sql(gateway, "create table u (id int primary key, x text)"), patienceMs);
  const rows = Array.from({ length: 30_000 }, (_, id) => `${id}\t${"x".repeat(1_000)}\n`);
  await writeFile(join(folder, "rows"), rows.join(""));
  const lock = sql(own, `begin; insert into u values (0); select pg_sleep(${seconds}); rollback`);
  const sleeping = "select 1 from pg_stat_activity where wait_event = 'PgSleep'";
  await poll("the lock", async () => (await sql(own, sleeping)).stdout || undefined);
  const startMs = performance.now();
  const [{ stdout }] = await Promise.all([sql(gateway, `\\copy u from '${join(folder, "rows")}'`), lock]);
  console.log(
    `PostgreSQL: ${stdout.trim()} of ${rows.length} after ${Math.round((performance.now() - startMs) / 1000)} s`,
  );
  return stdout.trim() === `COPY ${rows.length}`;
}

const publisher = `
import pika, sys, time
channel = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(sys.argv[1]))).channel()
channel.queue_declare("q", durable=True)
for _ in range(1000):
    channel.basic_publish("", "q", b"x" * 10_000)
for _ in range(30):
    count = channel.queue_declare("q", passive=True).method.message_count
    if count == 1000:
        break
    time.sleep(1)
print(count)`;

async function publishDuringAlarm({ started, folder, own, gateway, seconds }: Place): Promise<boolean> {
  const pip = ["python3", "-m", "pip", "install", "--quiet", "pika==1.3.2"];
  const env = {
    ...process.env,
    PYTHONPATH: await installOnce("pika-1.3.2", (target) => [...pip, `--target=${target}`]),
    HOME: folder,
    ERL_EPMD_ADDRESS: "127.0.0.1",
    ERL_EPMD_PORT: String(await freePort()),
    RABBITMQ_NODENAME: "bench@localhost",
    RABBITMQ_DIST_PORT: String(await freePort()),
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: "+S 1 +sbwt none -kernel inet_dist_use_interface {127,0,0,1}",
    RABBITMQ_CONFIG_FILE: join(folder, "rabbitmq.conf"),
    RABBITMQ_ENABLED_PLUGINS_FILE: join(folder, "plugins"),
    RABBITMQ_MNESIA_BASE: join(folder, "queues"),
    RABBITMQ_LOG_BASE: folder,
  };
  // With this watermark, the alarm is on from the start.
  await writeFile(
    env.RABBITMQ_CONFIG_FILE,
    `listeners.tcp.1 = 127.0.0.1:${own}\nvm_memory_high_watermark.absolute = 1MB\n`,
  );
  serve(started, "epmd", [], { env });
  serve(started, "rabbitmq-server", [], { env });
  const connecting = `import pika; pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", ${gateway})).close()`;
  await poll("RabbitMQ", () => sleep(5_000).then(() => run("python3", ["-c", connecting], { env })), patienceMs);
  const startMs = performance.now();
  const publishing = run("python3", ["-c", publisher, String(gateway)], { env });
  const waitedMs = publishing.then(() => performance.now() - startMs);
  const endAlarm = sleep(1000 * seconds).then(() =>
    run("rabbitmqctl", ["set_vm_memory_high_watermark", "0.6"], { env }),
  );
  const [{ stdout }, ms] = await Promise.all([publishing, waitedMs, endAlarm]);
  console.log(`RabbitMQ: ${stdout.trim()} of 1000 messages after ${Math.round(ms / 1000)} s`);
  return stdout.trim() === "1000" && ms > 1000 * seconds;
}

export async function benchPushBack([seconds = "300"]: readonly string[]): Promise<boolean> {
  await using started = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), "gatewright-push-back-"));
  started.defer(() => rm(folder, { recursive: true, force: true }));
  await chmod(folder, 0o777);
  const place = async (name: string) => ({
    name,
    started,
    folder,
    own: await freePort(),
    gateway: await freePort(),
    seconds: Number(seconds),
  });
  const places = [await place("database"), await place("broker")] as const;
  const object = (kind: string, name: string, spec: object) =>
    JSON.stringify({ apiVersion: "gateway.networking.k8s.io/v1", kind, metadata: { name, namespace: "team-a" }, spec });
  const listeners = places.map(({ name, gateway }) => ({ name, port: gateway, protocol: "TCP" }));
  const routes = places.flatMap(({ name, own }) => [
    service(name, [{ port: own }]),
    object("TCPRoute", name, {
      parentRefs: [{ name: "gw", sectionName: name }],
      rules: [{ backendRefs: [{ name, port: 80 }] }],
    }),
  ]);
  const gateway = object("Gateway", "gw", { gatewayClassName: "gatewright", listeners });
  await startMeasuredGateway(started, joinDocuments(classWith(), gateway, ...routes));
  const results = await Promise.allSettled([copyBehindLock(places[0]), publishDuringAlarm(places[1])]);
  for (const result of results) if (result.status === "rejected") console.error(result.reason);
  return results.every((result) => result.status === "fulfilled" && result.value);
}
