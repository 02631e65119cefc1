// Finds where JSON values begin and end by brackets and quotes, without parsing what is between them.

const [quote, backslash, openBrace, closeBrace, openBracket, closeBracket] = ['"', "\\", "{", "}", "[", "]"].map(
  (char) => char.charCodeAt(0),
);

export type TextRange = { readonly start: number; readonly end: number };

/** The offset after the value that begins at `start`, or the end of the text if it is not closed. */
export function endOfValue(text: string, start: number): number {
  if (text.charCodeAt(start) === quote) return endOfString(text, start);
  if (!isOpening(text.charCodeAt(start))) return skipMatch(text, start, /[^\s,\]}]*/y);
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === quote) at = endOfString(text, at) - 1;
    else if (isOpening(code)) depth++;
    else if ((code === closeBrace || code === closeBracket) && --depth === 0) return at + 1;
  }
  return text.length;
}

const isOpening = (code: number): boolean => code === openBrace || code === openBracket;

function endOfString(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at !== -1; at = text.indexOf('"', at + 1)) {
    let before = at - 1;
    while (text.charCodeAt(before) === backslash) before--;
    if ((at - before) % 2 === 1) return at + 1;
  }
  return text.length;
}

/** The offset after the match of an expression with the flag `y`, or `start` if it does not match. */
export function skipMatch(text: string, start: number, expression: RegExp): number {
  expression.lastIndex = start;
  return expression.test(text) ? expression.lastIndex : start;
}

/** The items of an object's array `name`; undefined if it is not an array. The text must be valid JSON. */
export function itemsOfMember(text: string, name: string): readonly TextRange[] | undefined {
  const key = JSON.stringify(name);
  for (let at = skipMatch(text, 0, /\s*\{\s*/y); text.charCodeAt(at) === quote; at = skipMatch(text, at, /\s*,\s*/y)) {
    const value = skipMatch(text, endOfString(text, at), /\s*:\s*/y);
    if (text.startsWith(key, at) && text.charCodeAt(value) === openBracket) return itemsOfArray(text, value);
    at = endOfValue(text, value);
  }
  return undefined;
}

function itemsOfArray(text: string, start: number): readonly TextRange[] {
  const items: TextRange[] = [];
  for (
    let at = skipMatch(text, start, /\[\s*/y);
    text.charCodeAt(at) !== closeBracket;
    at = skipMatch(text, at, /\s*,?\s*/y)
  ) {
    const end = endOfValue(text, at);
    items.push({ start: at, end });
    at = end;
  }
  return items;
}
