// `npm run deploy`. The options are in arguments.ts. Nothing here imports generated code, so that a wrong option or a
// missing program is reported before the code is generated.
import { generateCode } from "../../../packaging/src/build-packages.ts";
import { defaultOutput } from "../arguments.ts";
import { buildImage } from "../build-image.ts";
import { ImageError } from "../image-error.ts";
import { architectures } from "../platform.ts";
import { report } from "../progress.ts";
import { type Deployment, parseArguments, usage } from "./arguments.ts";
import { prepareInstallation } from "./cluster.ts";
import { connectKubectl } from "./kubectl.ts";
import { clusterCreationCommand, prepareImageLoader } from "./load.ts";
import { prepareImagePusher } from "./push.ts";

async function deploy({ repository, loader, installation, ...system }: Deployment): Promise<void> {
  const build = { ...system, output: defaultOutput, report };
  const openRegistry = () => prepareImagePusher(repository, system.insecureHost !== undefined);
  if (installation === undefined) {
    const push = await openRegistry();
    const built = await buildImage({ ...build, architectures, needsMesh: false });
    process.stdout.write(`${await push(defaultOutput, built)}\n`);
    return;
  }
  const connection = await connectKubectl(installation.context, clusterCreationCommand(loader ?? "kind"));
  const load = loader && (await prepareImageLoader(loader, connection.context));
  generateCode();
  const cluster = await prepareInstallation(connection.kubectl, installation, loader);
  const deliver = load ?? (await openRegistry());
  const built = await buildImage({ ...build, architectures: connection.architectures, needsMesh: cluster.hasMesh });
  const image = await deliver(defaultOutput, built);
  await cluster.install(image);
  process.stdout.write(`${image}\n`);
  process.stderr.write(`\n${cluster.firstRequest}`);
}

const command = parseArguments(process.argv.slice(2));
if (command.kind === "help") process.stdout.write(usage);
else if (command.kind === "wrong") {
  process.stderr.write(`${command.message}\n\n${usage}`);
  process.exitCode = 2;
} else
  try {
    await deploy(command);
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = 1;
  }
