import { RE2JS, RE2JSException } from "re2js";

export type Matcher = { readonly test: (text: string) => boolean };

/** A pattern that is not valid RE2. */
export class PatternError extends Error {
  override readonly name = "PatternError";
}

/**
 * Compiles a CRD pattern with RE2's semantics and linear matching time. JavaScript's RegExp backtracks: the Gateway API's `^[!-~]+([\t
 * ]?[!-~]+)*$` takes exponential time for a header of 100 letters that ends in an umlaut.
 *
 * @throws PatternError if the pattern cannot be parsed.
 */
export function compilePattern(source: string): Matcher {
  try {
    const regex = RE2JS.compile(source);
    return { test: (text) => regex.test(text) };
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw new PatternError(`pattern ${JSON.stringify(source)}: ${error.message}`);
  }
}

const matchers = new Map<string, Matcher>();

/** Compiles each pattern once, since CRDs repeat the same few. */
export function matcherOf(pattern: string): Matcher {
  const matcher = matchers.get(pattern) ?? compilePattern(pattern);
  matchers.set(pattern, matcher);
  return matcher;
}
