// Rewrites YAML that kubectl accepts into the stricter YAML 1.2 that our parser needs.

export type NormalizedYaml = {
  readonly text: string;
  /** Maps an offset in `text` to one in the original. */
  readonly origin: (offset: number) => number;
};

/** What may precede a quoted or bracketed value on a line: dashes, a key, an anchor and a tag. */
const valuePrefixPattern =
  /^( *(?:- +)*)(?:(?:[^\s"'#%&*!,>@[\]`{|}][^\n#]*?|"[^\n"]*"|'[^\n']*') *: +)?(?:[&!]\S* +)*(?=["'[{])/my;
const blockHeader = /^( *(?:- +)*)(?:[^\s#].*[\s:])?[|>][-+\d]*[ \t]*(?:#.*)?\r?$/my;

/**
 * Rewrites what YAML 1.1, and so kubectl, accepts but YAML 1.2 does not: the escape `\'`, and quoted or bracketed
 * values that continue with less indentation. Both are common: `spec: {` is usually closed by a `}` in the first
 * column.
 */
export function normalizeLenientYaml(text: string): NormalizedYaml {
  let normalized = "";
  let copiedUpTo = 0;
  const shifts: { readonly from: number; readonly by: number }[] = [];
  const replace = (at: number, length: number, by: string): void => {
    normalized += text.slice(copiedUpTo, at) + by;
    copiedUpTo = at + length;
    shifts.push({ from: normalized.length, by: copiedUpTo - normalized.length });
  };
  for (let line = 0; line < text.length; line = nextLine(text, line)) {
    const value = valueStartIn(text, line);
    if (value === undefined) {
      line = endOfBlock(text, line);
      continue;
    }
    const indent = " ".repeat(value - line);
    for (const { at, sign } of breaksAndEscapes(text, value)) {
      if (sign === "\n") replace(at + 1, 0, indent);
      else if (sign === String.raw`\'`) replace(at, 2, "'");
      line = at;
    }
  }
  return {
    text: normalized + text.slice(copiedUpTo),
    origin: (offset) => offset + (shifts.findLast(({ from }) => from <= offset)?.by ?? 0),
  };
}

const nextLine = (text: string, from: number): number => {
  const end = text.indexOf("\n", from);
  return end === -1 ? text.length : end + 1;
};

/** The offset at which a quoted or bracketed value begins on the line. */
function valueStartIn(text: string, line: number): number | undefined {
  valuePrefixPattern.lastIndex = line;
  return valuePrefixPattern.test(text) ? valuePrefixPattern.lastIndex : undefined;
}

/** The last line of the block scalar that begins on this line, or the line itself. */
function endOfBlock(text: string, line: number): number {
  blockHeader.lastIndex = line;
  const header = blockHeader.exec(text);
  if (header === null) return line;
  const [whole, lead = ""] = header;
  const column = /[|>]/.test(whole.charAt(lead.length)) ? lead.length - 2 : lead.length;
  const outside = new RegExp(String.raw`^ {0,${Math.max(column, 0)}}[^\s]`, "gm");
  outside.lastIndex = nextLine(text, line);
  return (outside.exec(text)?.index ?? text.length) - 1;
}

type YamlToken = { readonly at: number; readonly sign: string };

const tokenPatterns: Readonly<Record<string, RegExp>> = {
  '"': /\\.|["\n]/gs,
  "'": /''|['\n]/g,
  brackets: /["'[\]{}\n]|(?<=\s)#.*/g,
};

/** Line breaks and escapes within the value that begins at `start`. */
function* breaksAndEscapes(text: string, start: number): Generator<YamlToken> {
  let depth = 0;
  let quote = "";
  let next = start;
  do {
    const signs = tokenPatterns[quote] ?? tokenPatterns["brackets"] ?? /$/g;
    signs.lastIndex = next;
    const match = signs.exec(text);
    if (match === null) return;
    const [sign] = match;
    next = signs.lastIndex;
    if (sign === "\n" || sign.startsWith("\\")) yield { at: match.index, sign };
    else if (quote !== "") quote = sign === quote ? "" : quote;
    else if (sign === "[" || sign === "{") depth++;
    else if (sign === "]" || sign === "}") depth--;
    // An apostrophe within a word does not open a quote.
    else if (
      !sign.startsWith("#") &&
      (depth === 0 || /[[{,:]\s*$/.test(text.slice(Math.max(start, match.index - 200), match.index)))
    )
      quote = sign;
  } while (depth > 0 || quote !== "");
}
