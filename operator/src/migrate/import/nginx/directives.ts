/** A statement in the configuration language of nginx. */
export type Directive = {
  readonly name: string;
  readonly args: readonly string[];
  readonly block?: readonly Directive[];
  readonly text: string;
};

const maxDepth = 16;
const tokenPattern = /\s+|#.*|[;{}]|"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'|(?!["'])(?:\$\{|\\[^]|[^\s;{\\])+/y;
const luaTokenPattern = /--.*|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[^]/y;

/** Parses nginx's directives. Returns undefined if the text has a syntax error. */
export function parseDirectives(text: string): readonly Directive[] | undefined {
  let offset = 0;

  function next(syntax: RegExp): string | undefined {
    syntax.lastIndex = offset;
    const word = syntax.exec(text)?.[0];
    offset += word?.length ?? 0;
    return word;
  }

  function skipLua(): readonly Directive[] | undefined {
    for (let depth = 1; depth > 0;) {
      const word = next(luaTokenPattern);
      if (word === undefined) return undefined;
      depth += Number(word === "{") - Number(word === "}");
    }
    return [];
  }

  function parseBlock(depth: number): readonly Directive[] | undefined {
    const directives: Directive[] = [];
    let words: string[] = [];
    let start = offset;
    let word = next(tokenPattern);
    for (; word !== undefined && word !== "}"; word = next(tokenPattern)) {
      if (/^[\s#]/.test(word)) continue;
      if (words.length === 0) start = offset - word.length;
      if (word !== ";" && word !== "{") {
        words.push(unquote(word, words[0] === "return"));
        continue;
      }
      const [name, ...args] = words;
      if (name === undefined || depth > maxDepth) return undefined;
      const block = word === ";" ? [] : name.endsWith("_lua_block") ? skipLua() : parseBlock(depth + 1);
      if (block === undefined) return undefined;
      directives.push({ name, args, ...(word === "{" && { block }), text: text.slice(start, offset) });
      words = [];
    }
    const isClosed = depth === 0 ? word === undefined && offset === text.length : word === "}";
    return isClosed && words.length === 0 ? directives : undefined;
  }

  return parseBlock(0);
}

const controlCharacters: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };

/** Removes quotes and escapes. Only `hasControls` (for `return`) resolves `\n`, `\r` and `\t`; regexes keep them. */
const unquote = (word: string, hasControls: boolean): string =>
  (/^["']/.test(word) ? word.slice(1, -1) : word).replaceAll(
    hasControls ? /\\(["'\\nrt])/g : /\\(["'\\])/g,
    (_, char: string) => controlCharacters[char] ?? char,
  );
