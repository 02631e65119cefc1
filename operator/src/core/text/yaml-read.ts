// Reads YAML as kubectl does, from js-yaml's events: the last of several equal keys wins, a merge key replaces earlier
// keys, and aliases may make up only a share of all values. Unlike kubectl, it also limits their length.
// https://pkg.go.dev/sigs.k8s.io/yaml
import {
  COLLECTION_STYLE,
  type Event,
  EVENT_ID,
  getScalarValue,
  parseEvents,
  SCALAR_STYLE,
  type ScalarEvent,
  YAMLException,
} from "js-yaml";
import { normalizeLenientYaml } from "./relax.ts";
import { resolvePlainScalar, resolveTaggedScalar } from "./yaml-words.ts";

export type OffsetMessage = { readonly message: string; readonly offset: number };

/** The position of a value and of its children. */
export type YamlPosition = {
  /** For a value in a mapping, the offset of its key. */
  readonly offset: number;
  /** The source text of a scalar. */
  readonly source?: string;
  readonly items?: readonly YamlPosition[];
  readonly fields?: ReadonlyMap<string, YamlPosition>;
};

export type YamlDocument =
  | {
      readonly kind: "value";
      readonly value: unknown;
      readonly remarks: readonly OffsetMessage[];
      readonly spot?: YamlPosition;
    }
  | ({ readonly kind: "problem" } & OffsetMessage);

/** The deepest nesting that we accept, far deeper than any object. It protects recursive readers of the result. */
const maxDepth = 100;

/** At most this many duplicate keys of a document are reported. */
const maxWarnings = 20;

export type YamlOptions = {
  /** The text is JSON, some of whose escapes are not valid in YAML. */
  readonly isJson?: boolean;
  /** Also return the position of each value, which takes more memory than the values. */
  readonly isTraced?: boolean;
  /** Called for each alias, with the characters that it stands for. Returns why that is too much, if it is. */
  readonly countAlias?: (length: number) => string | undefined;
};

/** The most that aliases may add to a file. They cost nothing here, but whoever reads the values pays for each copy. */
const maxAliasLength = 16 * 1024 * 1024;

/** A `countAlias` that returns `problem` once all aliases together are longer than `room`. */
export const limitAliases =
  (room = maxAliasLength, problem = `the aliases of the file expand to more than ${maxAliasLength / 2 ** 20} MiB`) =>
  (length: number): string | undefined =>
    (room -= length) < 0 ? problem : undefined;

export function readYaml(text: string, options: YamlOptions = {}): YamlDocument {
  try {
    return composeDocument(text, options);
  } catch (error) {
    const problem = problemOf(error);
    // kubectl silently ignores whatever follows a closed bracket.
    const isTrailingText =
      problem.offset > 0 && problem.message.startsWith("end of the stream") && /^(?:\s|#.*\n)*[[{]/.test(text);
    if (isTrailingText)
      return withWarning(readYaml(text.slice(0, problem.offset), options), trailingTextWarning, problem.offset);
    const relaxed = strictnessError.test(problem.message) ? readRelaxed(text, options) : problem;
    return relaxed.kind === "problem" ? problem : relaxed;
  }
}

const strictnessError = /^(?:deficient|bad) indentation|^unknown escape sequence/;

const trailingTextWarning = "kubectl ignores everything from here on: begin the next document with `---`";

function problemOf(error: unknown): Extract<YamlDocument, { kind: "problem" }> {
  if (error instanceof YamlError) return { kind: "problem", message: error.message, offset: error.offset };
  // The message has a snippet of the text, and some reasons end by quoting a tag. Either may be a password.
  if (error instanceof YAMLException)
    return { kind: "problem", message: error.reason.replace(/(?:: | ").*/s, ""), offset: error.mark?.position ?? 0 };
  throw error;
}

function readRelaxed(text: string, options: YamlOptions): YamlDocument {
  const { text: relaxed, origin } = normalizeLenientYaml(text);
  try {
    return composeDocument(relaxed, options, origin);
  } catch (error) {
    return problemOf(error);
  }
}

const withWarning = (read: YamlDocument, message: string, offset: number): YamlDocument =>
  read.kind === "problem" ? read : { ...read, remarks: [...read.remarks, { message, offset }] };

class YamlError extends Error {
  readonly offset: number;
  constructor(message: string, offset: number) {
    super(message);
    this.offset = offset;
  }
}

function fail(message: string, offset: number): never {
  throw new YamlError(message, offset);
}

type CollectionEvent = Extract<Event, { readonly type: typeof EVENT_ID.SEQUENCE | typeof EVENT_ID.MAPPING }>;

type Anchor = { readonly value: unknown; readonly isOpen: boolean; readonly size: number; readonly length: number };

/** Builds a document from the parser's events. `origin` maps an offset to the original text. */
function composeDocument(
  text: string,
  { isJson = false, isTraced = false, countAlias = limitAliases() }: YamlOptions,
  origin = (offset: number) => offset,
): YamlDocument {
  const events = parseEvents(text, { maxDepth });
  /** Lines that begin with a tab, which kubectl accepts only within quotes, brackets and block scalars. */
  const tabs = text.includes("\t") ? Array.from(text.matchAll(/^\t/gm), (match) => match.index) : [];
  let tab = 0;
  let flowDepth = 0;
  const anchors = new Map<string, Anchor>();
  const warnings: OffsetMessage[] = [];
  let index = 0;
  /** The number of values, those of aliases included. */
  let count = 0;
  let aliased = 0;
  /** The characters of all keys and scalars, with aliases written out, and without what separates them. */
  let scalarLength = 0;
  /** The position of the last value, if requested. */
  let lastPosition: YamlPosition | undefined;
  /** The end of the last value, since an empty value has no position of its own. */
  let lastValueEnd = 0;

  function warn(message: string, offset: number): void {
    if (warnings.length < maxWarnings) warnings.push({ message, offset: origin(offset) });
  }

  function checkTabIndentation(start: number, end: number): void {
    if (flowDepth > 0) return;
    const first = tabs[tab];
    if (first !== undefined && first < start) fail("tab characters must not be used in indentation", first);
    while ((tabs[tab] ?? end) < end) tab++;
  }

  const range = (start: number, end: number): string => (start === -1 ? "" : text.slice(start, end));

  /** The offset of a value with its quotes. An empty value has the position of what precedes it. */
  const startOf = (event: Event): number =>
    event.type === EVENT_ID.SCALAR && event.valueStart !== -1 ? event.valueStart - quoteLengthOf(event) : lastValueEnd;

  /** The next event; undefined at the end of the collection. */
  function next(): Event | undefined {
    const event = events[index++];
    return event === undefined || event.type === EVENT_ID.POP ? undefined : event;
  }

  function readValue(event: Event): unknown {
    const offset = startOf(event);
    const value = read(event);
    return typeof value === "number" && !Number.isFinite(value)
      ? fail("JSON does not allow this number", offset)
      : value;
  }

  function read(event: Event): unknown {
    if (event.type === EVENT_ID.ALIAS)
      return readAlias(text.slice(event.anchorStart, event.anchorEnd), event.anchorStart - 1);
    if (event.type === EVENT_ID.DOCUMENT || event.type === EVENT_ID.POP)
      return fail("the text ends in the middle of a value", lastValueEnd);
    const [countBefore, lengthBefore] = [count++, scalarLength];
    const name = range(event.anchorStart, event.anchorEnd);
    if (name !== "") anchors.set(name, { value: undefined, isOpen: true, size: 0, length: 0 });
    const value =
      event.type === EVENT_ID.SCALAR
        ? readScalar(event)
        : event.type === EVENT_ID.SEQUENCE
          ? readCollection(event, readSequence)
          : readCollection(event, readMapping);
    if (name !== "")
      anchors.set(name, { value, isOpen: false, size: count - countBefore, length: scalarLength - lengthBefore });
    return value;
  }

  function readAlias(name: string, offset: number): unknown {
    const anchor = anchors.get(name);
    if (anchor === undefined) return fail("unidentified alias: text that begins with * must be in quotes", offset);
    if (anchor.isOpen) return fail("this alias is inside of its own anchor", offset);
    count += anchor.size + 1;
    aliased += anchor.size;
    scalarLength += anchor.length;
    // Each value needs two characters around it, such as `: ` or `[]`.
    const excess = countAlias(anchor.length + 2 * anchor.size);
    if (excess !== undefined) fail(excess, offset);
    if (aliased > 100 && count > 1000 && aliased / count > maxAliasShare(count))
      fail("its aliases expand to too many values", offset);
    if (isTraced) lastPosition = { offset: origin(offset) };
    return anchor.value;
  }

  function readScalar(event: ScalarEvent): unknown {
    const { valueStart, valueEnd, style, fast } = event;
    const isPlain = style === SCALAR_STYLE.PLAIN;
    const quote = quoteLengthOf(event);
    const offset = startOf(event);
    if (valueEnd !== -1) lastValueEnd = valueEnd + quote;
    if (!isPlain) checkTabIndentation(valueStart, valueEnd);
    const source = range(valueStart - quote, valueEnd + quote);
    if (isTraced) lastPosition = { offset: origin(offset), source };
    if (!isJson && style === SCALAR_STYLE.DOUBLE_QUOTED && /(?<!\\)(?:\\\\)*\\(?:\/|u[dD][89a-fA-F])/.test(source))
      fail("unknown escape sequence", offset);
    if (flowDepth > 0 && isPlain && /^:|\?/.test(source))
      fail("within brackets, text that begins with : or contains ? must be in quotes", offset);
    const written = fast ? range(valueStart, valueEnd) : getScalarValue(text, event);
    scalarLength += written.length;
    const tag = range(event.tagStart, event.tagEnd);
    const value = tag !== "" ? resolveTaggedScalar(tag, written) : isPlain ? resolvePlainScalar(written) : written;
    if (value === undefined) return fail("the value does not match its tag", offset);
    return value;
  }

  function readCollection({ start, style, type }: CollectionEvent, readInner: (offset: number) => unknown): unknown {
    if (style !== COLLECTION_STYLE.FLOW) return readInner(start);
    flowDepth++;
    const value = readInner(start);
    flowDepth--;
    lastValueEnd = text.indexOf(type === EVENT_ID.SEQUENCE ? "]" : "}", lastValueEnd) + 1;
    checkTabIndentation(start, lastValueEnd);
    return value;
  }

  function readSequence(offset: number): unknown[] {
    const values: unknown[] = [];
    const items: YamlPosition[] = [];
    for (let event = next(); event !== undefined; event = next()) {
      values.push(readValue(event));
      if (lastPosition !== undefined) items.push(lastPosition);
    }
    if (isTraced) lastPosition = { offset: origin(offset), items };
    return values;
  }

  function readKey(event: Event, at: number): string {
    const key = jsonKeyOf(read(event), at);
    if (flowDepth === 0 || event.type !== EVENT_ID.SCALAR) return key;
    // In YAML 1.1 a key ends on its line, and a colon without a space after it is part of the word.
    if (!event.fast && text.slice(event.valueStart, event.valueEnd).includes("\n"))
      fail("a key must be on one line: a colon or a comma is missing", at);
    if (event.style === SCALAR_STYLE.PLAIN && /^:[,[\]{}]/.test(text.slice(event.valueEnd, event.valueEnd + 2)))
      fail("a space is missing after the colon", event.valueEnd);
    return key;
  }

  function readMapping(offset: number): unknown {
    const mapping: Record<string, unknown> = {};
    const fields = new Map<string, YamlPosition>();
    let merged: Set<string> | undefined;
    for (let event = next(); event !== undefined; event = next()) {
      const isMerge =
        event.type === EVENT_ID.SCALAR &&
        event.style === SCALAR_STYLE.PLAIN &&
        range(event.valueStart, event.valueEnd) === "<<";
      const at = startOf(event);
      const key = readKey(event, at);
      const value = readValue(events[index++] ?? event);
      if (isMerge) {
        merged ??= new Set();
        const replaced = merge(mapping, value, merged) ?? fail("`<<` needs a mapping or a list of mappings", at);
        if (replaced.length > 0) warn(`this \`<<\` replaces ${replaced.join(", ")} above it: move it to the top`, at);
        continue;
      }
      if (Object.hasOwn(mapping, key) && merged?.has(key) !== true)
        warn(`duplicate key ${key}: the last one is used`, at);
      merged?.delete(key);
      set(mapping, key, value);
      if (lastPosition !== undefined) fields.set(key, { ...lastPosition, offset: origin(at) });
    }
    if (isTraced) lastPosition = { offset: origin(offset), fields };
    return mapping;
  }

  if (next() === undefined) return { kind: "value", value: null, remarks: warnings };
  const value = readValue(events[index++] ?? fail("the text ends in the middle of a value", 0));
  checkTabIndentation(text.length, text.length);
  if (events.length > index + 1) warn(trailingTextWarning, text.indexOf("\n...", lastValueEnd) + 1);
  return { kind: "value", value, remarks: warnings, ...(lastPosition !== undefined && { spot: lastPosition }) };
}

const quoteLengthOf = ({ style }: ScalarEvent): number =>
  style === SCALAR_STYLE.SINGLE_QUOTED || style === SCALAR_STYLE.DOUBLE_QUOTED ? 1 : 0;

/** Converts a key to text, as JSON needs it; kubectl accepts text, numbers and booleans. */
function jsonKeyOf(key: unknown, offset: number): string {
  if (key === null) return fail("a key is missing before the colon", offset);
  if (typeof key === "number") return keyOfNumber(key);
  return typeof key === "string" || typeof key === "boolean"
    ? String(key)
    : fail("a key must be text, not a list or a mapping", offset);
}

function keyOfNumber(key: number): string {
  if (Number.isNaN(key)) return ".nan";
  return Number.isFinite(key) ? String(key) : key > 0 ? ".inf" : "-.inf";
}

/**
 * Applies a merge key (`<<`). Returns the existing keys that it has replaced, or undefined if `value` cannot be merged.
 */
function merge(mapping: Record<string, unknown>, value: unknown, merged: Set<string>): readonly string[] | undefined {
  const replaced = new Set<string>();
  // The first of several sources wins, so it is written last.
  for (const source of Array.isArray(value) ? value.toReversed() : [value]) {
    if (typeof source !== "object" || source === null || Array.isArray(source)) return undefined;
    for (const [key, inner] of Object.entries(source)) {
      if (Object.hasOwn(mapping, key) && !merged.has(key)) replaced.add(key);
      merged.add(key);
      set(mapping, key, inner);
    }
  }
  return [...replaced];
}

/** Sets a field, even if its name is `__proto__`. */
function set(mapping: Record<string, unknown>, key: string, value: unknown): void {
  if (key === "__proto__")
    Object.defineProperty(mapping, key, { value, configurable: true, enumerable: true, writable: true });
  else mapping[key] = value;
}

/**
 * The share of values that aliases may make up, as in kubectl: a few lines of aliases can expand to billions of values.
 */
const maxAliasShare = (count: number): number =>
  count <= 400_000 ? 0.99 : count >= 4_000_000 ? 0.1 : 0.99 - (0.89 * (count - 400_000)) / 3_600_000;
