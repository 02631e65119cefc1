// Generates example strings from a regular expression, as paths and header values for `import --prove`.

const maxSamples = 6;
const regexToken = /\(\?i\)|\(\?<?[!=]|\(\?P?<\w+>|\(\?:|\\.|\[(?:\\.|[^\]\\])*\]|\{\d+(?:,\d*)?\}\??|[*+?]\??|./gs;

/** A few texts that a regular expression is likely to match. A wrong guess is still a useful probe. */
export function sampleMatches(pattern: string): readonly string[] {
  const parts = pattern.slice(0, 1024).match(regexToken) ?? [];
  let at = 0;

  function sampleAlternatives(): readonly string[] {
    const done: string[] = [];
    let texts: readonly string[] = [""];
    for (let next = parts[at++]; next !== undefined && next !== ")"; next = parts[at++]) {
      if (next === "|") done.push(...texts);
      const ends = next === "|" ? undefined : applyQuantifier(sampleAtom(next));
      texts = ends === undefined ? [""] : texts.flatMap((text) => ends.map((end) => text + end)).slice(0, maxSamples);
    }
    return [...done, ...texts].slice(0, maxSamples);
  }

  function sampleAtom(text: string): readonly string[] {
    if (["^", "$", "(?i)", "\\b"].includes(text)) return [""];
    // Also try the content of a look-around.
    if (text.startsWith("(")) return /[!=]$/.test(text) ? ["", ...sampleAlternatives()] : sampleAlternatives();
    return [/^(?:\.|\[.+|\\[a-z])$/is.test(text) ? sampleCharacterOf(text) : text.slice(-1)];
  }

  function applyQuantifier(texts: readonly string[]): readonly string[] {
    const [quantifier, count] = /^(?:[*+?]|\{(\d+))/.exec(parts[at] ?? "") ?? [];
    if (quantifier === undefined) return texts;
    at++;
    if (count !== undefined) return texts.map((text) => text.repeat(Math.min(64, Number(count))).slice(0, 256));
    return quantifier === "+" ? texts : [...texts, ""];
  }

  return [...new Set(sampleAlternatives())];
}

function sampleCharacterOf(characterClass: string): string {
  try {
    return new RegExp(characterClass).exec(`a1A-_./${characterClass}`)?.[0] ?? "a";
  } catch {
    return "a";
  }
}
