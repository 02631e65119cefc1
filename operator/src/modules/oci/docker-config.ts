// What `docker login` has stored: https://docs.docker.com/reference/cli/docker/login/#credential-stores
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { fieldOf, isFields, parseJson, Sensitive, textOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { findCredentials, type RegistryCredentials } from "./credentials.ts";
import type { ImageReference } from "./reference.ts";

const dockerConfigPath = (env: NodeJS.ProcessEnv): string =>
  join(env["DOCKER_CONFIG"] || join(env["HOME"] ?? homedir(), ".docker"), "config.json");

const readConfig = async (env: NodeJS.ProcessEnv): Promise<unknown> =>
  parseJson(await readFile(dockerConfigPath(env), "utf8").catch(() => "{}"));

/** The credentials in Docker's config.json itself, without asking credential helpers, in the form of a pull secret. */
export async function readDockerAuths(env: NodeJS.ProcessEnv): Promise<Sensitive | undefined> {
  const auths = fieldOf(await readConfig(env), "auths");
  return isFields(auths) ? new Sensitive(JSON.stringify({ auths })) : undefined;
}

/** The credentials that Docker would use: those of the registry's helper or of the default one, else those in the file. */
export async function findDockerLogin(
  image: ImageReference,
  env: NodeJS.ProcessEnv,
): Promise<RegistryCredentials | undefined> {
  const config = await readConfig(env);
  if (!isFields(config)) throw new ModuleFault("Unauthorized", `${dockerConfigPath(env)} is not a JSON object`);
  const server = image.registry === "registry-1.docker.io" ? "https://index.docker.io/v1/" : image.registry;
  const helper = textOf(fieldOf(config["credHelpers"], server) ?? config["credsStore"]);
  const stored = helper === "" ? undefined : await runCredentialHelper(`docker-credential-${helper}`, server, env);
  const auths = await readDockerAuths(env);
  return stored ?? (auths && findCredentials(auths, image));
}

/** Asks a credential helper of Docker: https://github.com/docker/docker-credential-helpers#development */
function runCredentialHelper(
  program: string,
  server: string,
  env: NodeJS.ProcessEnv,
): Promise<RegistryCredentials | undefined> {
  return new Promise((resolve, reject) => {
    const helper = execFile(program, ["get"], { env }, (error, stdout, stderr) => {
      const output = parseJson(stdout);
      const [user, secret] = [textOf(fieldOf(output, "Username")), textOf(fieldOf(output, "Secret"))];
      const token = new Sensitive(secret);
      if (secret !== "")
        return resolve(
          user === "<token>" ? { kind: "identity token", token } : { kind: "password", user, password: token },
        );
      if (error === null || stdout.includes("credentials not found")) return resolve(undefined);
      const why = error.code === "ENOENT" ? "it is not in PATH" : (stderr.trim() || stdout.trim()).slice(0, 300);
      reject(
        new ModuleFault("Unauthorized", `${dockerConfigPath(env)} names the helper ${program}, which fails: ${why}`),
      );
    });
    // The write may fail, because a helper may exit before it reads.
    helper.stdin?.on("error", () => undefined).end(server);
  });
}
