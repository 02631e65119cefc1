// `npm run image`. The options are in arguments.ts.
import { parseArguments, usage } from "./arguments.ts";
import { buildImage } from "./build-image.ts";
import { updatePins } from "./debian/update-pins.ts";
import { ImageError, NoDebianError } from "./image-error.ts";
import { ownArchitecture } from "./platform.ts";
import { report } from "./progress.ts";
import { unpackImage } from "./unpack.ts";

const exitUsage = 2;

async function main(): Promise<number> {
  const command = parseArguments(process.argv.slice(2));
  switch (command.kind) {
    case "help":
      console.log(usage);
      return 0;
    case "wrong":
      console.error(`${command.message}\n\n${usage}`);
      return exitUsage;
    case "update-pins": {
      await updatePins({ mirrors: command.mirrors, env: process.env, report });
      report("the pins are up to date");
      return 0;
    }
    case "build": {
      const { digest, platforms } = await buildImage({ ...command, report });
      for (const { architecture, manifest, layers } of platforms) {
        const sizes = layers.map(({ name, descriptor }) => `${name} ${mebibytes(descriptor.size)}`);
        const all = layers.reduce((sum, { descriptor }) => sum + descriptor.size, 0);
        report(`linux/${architecture}: ${manifest.digest}, ${mebibytes(all)} MiB (${sizes.join(", ")})`);
      }
      if (command.unpack !== undefined) {
        const [only, other] = command.architectures;
        const architecture = only !== undefined && other === undefined ? only : ownArchitecture;
        const { root } = await unpackImage(command.output, architecture, command.unpack);
        report(`unpacked to ${root}`);
      }
      report(`written to ${command.output}`);
      console.log(digest);
      return 0;
    }
  }
}

const mebibytes = (bytes: number): string => (bytes / (1 << 20)).toFixed(1);

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof ImageError)) throw error;
  console.error(error instanceof NoDebianError ? `${error.message}. ${error.advice}` : error.message);
  process.exitCode = 1;
}
