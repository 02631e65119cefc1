// A real registry, as Debian ships it (package docker-registry), on loopback.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeCertificate } from "./certificates.ts";
import { freePort } from "./free-port.ts";
import { needProgram } from "./needs.ts";

export type Registry = {
  /** `127.0.0.1:port`. */
  readonly host: string;
  /** The CA of its certificate, in PEM. */
  readonly authority: string;
  /** Content of a `.dockerconfigjson` that opens it. */
  readonly dockerConfig: string;
  readonly send: (method: string, path: string, options?: SendOptions) => Promise<RegistryResponse>;
  /** Paths of the requests that it has answered. */
  readonly requests: () => readonly string[];
  /** Stops the registry, and keeps its data. */
  readonly stop: () => Promise<void>;
  /** Under the same address as before. */
  readonly start: () => Promise<void>;
  /** Serves the same images at `host:port` in another network namespace. Returns a function that stops this. */
  readonly serveAt: (
    address: string,
    inside: (command: readonly string[]) => readonly string[],
  ) => Promise<() => Promise<void>>;
  /** Serves the same images to everybody, with more settings, until `remove`. Returns the port. */
  readonly serveOpenly: (settings: object, transport?: "TLS") => Promise<number>;
  readonly dataFolder: string;
  readonly remove: () => Promise<void>;
};

type SendOptions = { readonly type?: string; readonly body?: Buffer };

type RegistryResponse = { readonly status: number; readonly location: string | undefined };

const user = { name: "puller", password: "open-sesame" };
/** The password above, as bcrypt. */
const passwords = "puller:$2y$05$8qnWLa9Na9snn3XAEfYOhezF3WSdH66L.JkRNBt8DPqBSDEDrBzCG\n";

/** With TLS, and for one user alone. Its certificate also has `addresses`. */
export async function startRegistry(addresses: readonly string[] = []): Promise<Registry> {
  const program = needProgram("docker-registry");
  const folder = await mkdtemp(join(tmpdir(), "gatewright-registry-"));
  const host = `127.0.0.1:${await freePort()}`;
  const authority = makeCertificate({ dnsNames: ["registry authority"], authority: true });
  const certificate = makeCertificate({
    dnsNames: ["localhost"],
    addresses: ["127.0.0.1", ...addresses],
    issuer: authority,
  });
  const file = (name: string): string => join(folder, name);
  await Promise.all([
    writeFile(file("tls.crt"), certificate.certificate),
    writeFile(file("tls.key"), certificate.privateKey),
    writeFile(file("passwords"), passwords),
    writeFile(
      file("config.json"),
      JSON.stringify({
        version: "0.1",
        log: { level: "error", accesslog: { disabled: false } },
        storage: { filesystem: { rootdirectory: file("data") }, delete: { enabled: true } },
        http: { addr: host, secret: "for tests", tls: { certificate: file("tls.crt"), key: file("tls.key") } },
        auth: { htpasswd: { realm: "tests", path: file("passwords") } },
      }),
    ),
  ]);
  const authorization = `Basic ${Buffer.from(`${user.name}:${user.password}`).toString("base64")}`;
  let child: ChildProcess | undefined;
  const others: ChildProcess[] = [];
  let log = "";

  const send: Registry["send"] = (method, path, { type, body } = {}) =>
    new Promise((resolve, reject) => {
      const headers = { authorization, ...(type && { "content-type": type }), "content-length": body?.length ?? 0 };
      const url = path.startsWith("https:") ? path : `https://${host}${path}`;
      const sent = request(url, { method, headers, ca: authority.certificate, agent: false }, (response) => {
        response
          .resume()
          .on("end", () => resolve({ status: response.statusCode ?? 0, location: response.headers.location }));
      });
      sent.on("error", reject).end(body);
    });

  async function start(): Promise<void> {
    child = spawn(program, ["serve", file("config.json")], { stdio: ["ignore", "pipe", "pipe"] });
    for (const output of [child.stdout, child.stderr])
      output?.setEncoding("utf8").on("data", (text: string) => (log += text));
    const deadline = Date.now() + 15_000;
    while ((await send("GET", "/v2/").catch(() => undefined))?.status !== 200) {
      if (child.exitCode !== null || Date.now() > deadline) throw new Error(`the registry does not start: ${log}`);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  async function stop(): Promise<void> {
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const exit = once(child, "exit");
    child.kill("SIGKILL");
    await exit;
  }

  await start();
  return {
    host,
    authority: authority.certificate,
    dockerConfig: JSON.stringify({ auths: { [host]: { username: user.name, password: user.password } } }),
    send,
    requests: () => [...log.matchAll(/"GET (\S+) HTTP/g)].map(([, path = ""]) => path),
    stop,
    start,
    serveAt: async (address, inside) => {
      const [command = "", ...args] = inside([
        "env",
        `REGISTRY_HTTP_ADDR=${address}`,
        program,
        "serve",
        file("config.json"),
      ]);
      // In a process group of its own, since the command that enters the namespace may fork.
      const other = spawn(command, args, { stdio: "ignore", detached: true });
      const exit = once(other, "exit");
      await once(other, "spawn");
      return async () => {
        if (other.pid !== undefined && other.exitCode === null && other.signalCode === null)
          process.kill(-other.pid, "SIGKILL");
        await exit;
      };
    },
    dataFolder: file("data"),
    serveOpenly: async (settings, transport) => {
      const port = await freePort();
      const tls = transport && { certificate: file("tls.crt"), key: file("tls.key") };
      const storage = { filesystem: { rootdirectory: file("data") } };
      const config = { version: "0.1", storage, http: { addr: `127.0.0.1:${port}`, tls }, ...settings };
      await writeFile(file(`${port}.json`), JSON.stringify(config));
      const other = spawn(program, ["serve", file(`${port}.json`)], { stdio: ["ignore", "ignore", "pipe"] });
      others.push(other);
      await new Promise<void>((resolve, reject) => {
        other.stderr.on("data", (text) => String(text).includes("listening on") && resolve());
        other.once("exit", () => reject(new Error("the registry does not start")));
      });
      return port;
    },
    remove: async () => {
      for (const other of others) other.kill("SIGKILL");
      await stop();
      await rm(folder, { recursive: true });
    },
  };
}
