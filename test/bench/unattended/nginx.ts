import { spawn } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { poll } from "../../support/wait.ts";
import { freePort } from "../../support/free-port.ts";

/** Starts nginx with one server, in a folder with these files. `server` continues its directive `listen`. */
export async function startNginx(
  started: AsyncDisposableStack,
  server: string,
  files: Readonly<Record<string, string | Buffer>>,
): Promise<{ readonly port: number; readonly folder: string }> {
  const [folder, port] = [await mkdtemp(join(tmpdir(), "gatewright-nginx-")), await freePort()];
  started.defer(() => rm(folder, { recursive: true }));
  const config = `daemon off; master_process off; pid nginx.pid; events { worker_connections 16000; }
    http { access_log off; client_body_temp_path body; server { listen 127.0.0.1:${port} ${server} } }`;
  for (const [name, content] of Object.entries({ ...files, "nginx.conf": config }))
    await writeFile(join(folder, name), content);
  const nginx = spawn("nginx", ["-p", folder, "-e", "stderr", "-c", "nginx.conf"], { stdio: "inherit" });
  started.defer(() => void nginx.kill());
  await poll("nginx listens", () => once(connect(port, "127.0.0.1").end().resume(), "close"));
  return { port, folder };
}
