import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import type { Construct } from "constructs";
import { copyOf } from "./copies.ts";
import type * as inputs from "./generated/inputs/extensions/v1alpha1.ts";
import { type Fields, isFields, textAt, valueAt } from "./json.ts";
import { parseAllDocuments } from "./libraries.ts";
import { whenKnown } from "./options.ts";
import { pathOf } from "./spec.ts";
import { TrafficExtension, type TrafficExtensionOptions } from "./traffic-extension.ts";

type Form = "wasm" | "dynamicModule";

/** Each option replaces the same field of the file. So does each field of `metadata`, `wasm` and `dynamicModule`. */
export type PushedModuleOptions = Omit<TrafficExtensionOptions, Form | "lua"> & {
  /** The file that `gatewright module push --out` has written. A relative path starts at the working directory. */
  readonly file: string;
} & { readonly [One in Form]?: Partial<Omit<NonNullable<inputs.TrafficExtensionSpec[One]>, "url" | "sha256">> };

/**
 * The TrafficExtension that `gatewright module push` has written, with the URL and the hash of the pushed code.
 *
 * @example
 * ```ts
 * new gw.PushedModule(chart, "hello", { file: "hello.yaml", dynamicModule: { filterConfig: { owner: "shop" } } });
 * ```
 */
export class PushedModule extends TrafficExtension {
  constructor(scope: Construct, id: string, { file, ...options }: PushedModuleOptions) {
    super(scope, id, merged(readPushed(pathOf(scope, id), file), copyOf(options)));
  }
}

type Pushed = { readonly metadata: Fields; readonly spec: Fields; readonly form: Form };

function readPushed(owner: string, file: string): Pushed {
  const fail = (fault: string): never => {
    throw new TypeError(`${owner}: ${fault}; write the file with \`gatewright module push --out\``);
  };
  if (typeof file !== "string") return fail("the option file is missing");
  if (!existsSync(file)) return fail(`${path.resolve(file)} does not exist`);
  const [document, ...others] = parseAllDocuments(readFileSync(file, "utf8"), { version: "1.1" });
  const manifest: unknown = document?.errors.length === 0 && others.length === 0 ? document.toJS() : undefined;
  const [metadata, spec] = [valueAt(manifest, "metadata"), valueAt(manifest, "spec")];
  const form = (["wasm", "dynamicModule"] as const).find((each) => textAt(spec, `${each}.sha256`) !== undefined);
  return textAt(manifest, "kind") === "TrafficExtension" && isFields(metadata) && isFields(spec) && form !== undefined
    ? { metadata, spec, form }
    : fail(`${file} is not one TrafficExtension with the hash of a module`);
}

/** An option that is undefined, such as from an unset variable, does not override the file's field. */
const stated = (options: object = {}) =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));

function merged({ metadata, spec, form }: Pushed, options: Omit<PushedModuleOptions, "file">): TrafficExtensionOptions {
  const { targetRefs, selector, ...settings } = spec;
  // The API takes either targets or a selector, so one of these options replaces both fields.
  const placement = (options.targets ?? options.selector) === undefined && stated({ targets: targetRefs, selector });
  const whole = {
    ...settings,
    ...placement,
    ...stated(options),
    metadata: { ...metadata, ...stated(options.metadata) },
    [form]: whenKnown(options[form], (code) => ({ ...stated(spec[form] ?? {}), ...stated(code) })),
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- synthesis checks the fields of the file.
  return whole as unknown as TrafficExtensionOptions;
}
