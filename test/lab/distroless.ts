// The root file system of Envoy's default image. It is distroless/base-nossl, whose only libraries are those of glibc:
// https://github.com/envoyproxy/envoy/blob/main/distribution/docker/Dockerfile-envoy
import { existsSync } from "node:fs";
import { cp, mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { mustRun } from "./run-command.ts";

/** Beyond those that Envoy itself links. */
const moreOfGlibc = ["libanl.so.1", "libmvec.so.1", "libresolv.so.2", "libutil.so.1"];

/** Fills the folder with this machine's glibc and CAs. */
export async function writeDistroless(root: string, envoy: string): Promise<void> {
  const linked = (await mustRun(["ldd", envoy])).match(/\/\S+/g) ?? [];
  const folder = path.dirname(linked.find((file) => file.endsWith("/libc.so.6")) ?? "");
  const optional = [...moreOfGlibc.map((name) => path.join(folder, name)), "/etc/ssl/certs/ca-certificates.crt"];
  await mkdir(path.join(root, "etc"), { recursive: true });
  // The image has no ld.so.cache, so each library goes beside libc, wherever this machine has it.
  const placeOf = (file: string) => (/\/lib[^/]*$/.test(file) ? path.join(folder, path.basename(file)) : file);
  for (const file of [...linked, ...optional.filter(existsSync)])
    await cp(file, path.join(root, placeOf(file)), { dereference: true });
  await writeFile(path.join(root, "etc/passwd"), "root:x:0:0::/root:\nnonroot:x:65532:65532::/home/nonroot:\n");
}
