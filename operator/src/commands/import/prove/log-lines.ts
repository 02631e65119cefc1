import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { encodingOf } from "@gatewright/crd-types/text";
import { fieldOf, messageOf, parseJson, textOf } from "../../../core/lib/index.ts";
import { ImportError } from "../import-error.ts";

/** Streams the lines of a log as a shell, logrotate or Docker has saved it. */
export async function* logLines(file: string): AsyncGenerator<string> {
  const stored = createReadStream(file);
  // The callback can ignore errors, because `pipeline` also passes them to the loop below.
  const bytes = file.endsWith(".gz") ? pipeline(stored, createGunzip(), () => undefined) : stored;
  try {
    for await (const line of createInterface({ input: Readable.from(decoded(bytes)), crlfDelay: Infinity }))
      yield line.startsWith('{"log":') ? textOf(fieldOf(parseJson(line), "log")) : line;
  } catch (error) {
    throw new ImportError(`cannot read ${file}: ${messageOf(error)}`);
  }
}

async function* decoded(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for await (const chunk of chunks) {
    decoder ??= new TextDecoder(encodingOf(chunk));
    yield decoder.decode(chunk, { stream: true });
  }
}
