// Chooses unique variable names and construct ids for the cdk8s app that `gatewright to-typescript` writes.

/** The words of a name or kind, in lower case: `HTTPRoute` has `http` and `route`. Other characters are dropped. */
const wordsOf = (text: string): readonly string[] =>
  (text.slice(0, 100).match(/[A-Z]+(?![a-z])|[A-Z]?[a-z\d]+/g) ?? []).map((word) => word.toLowerCase());

export type NameAllocator = {
  /** A variable, such as `webGateway`. `qualifier` distinguishes it from others of the same name. */
  readonly variable: (name: string, kind: string, qualifier?: string) => string;
  /** The id of a construct in a scope, such as `web-gateway`. */
  readonly id: (scope: string, name: string, kind?: string) => string;
};

export function createNameAllocator(): NameAllocator {
  const taken = new Set<string>();
  const counts = new Map<string, number>();

  /** Takes the first candidate that is free, or else the last one with a number. */
  function allocateName(scope: string, candidates: readonly string[], separator: string): string {
    const last = candidates.at(-1) ?? "";
    let name = candidates.find((candidate) => !taken.has(`${scope} ${candidate}`)) ?? last;
    while (taken.has(`${scope} ${name}`)) {
      counts.set(`${scope} ${last}`, (counts.get(`${scope} ${last}`) ?? 1) + 1);
      name = `${last}${separator}${counts.get(`${scope} ${last}`)}`;
    }
    taken.add(`${scope} ${name}`);
    return name;
  }

  return {
    variable: (name, kind, qualifier = "") =>
      allocateName(
        "",
        [name, `-${name}-`.includes(`-${qualifier}-`) ? name : `${qualifier} ${name}`].map((text) =>
          toIdentifier(wordsWithKind(text, kind)),
        ),
        "",
      ),
    id: (scope, name, kind = "") =>
      allocateName(
        `${scope}/`,
        [wordsOf(name), wordsWithKind(name, kind)].map((words) => words.join("-") || "object"),
        "-",
      ),
  };
}

const shortKinds: ReadonlyMap<string, string> = new Map([
  ["GatewayClass", "Class"],
  ["HTTPFilter", "Filter"],
  ["HTTPRoute", "Route"],
  ["TrafficExtension", "Extension"],
]);

/** The words of the name and of the kind. A name that has its kind, such as `gateway` or `route-a`, does not get it twice. */
function wordsWithKind(name: string, kind: string): readonly string[] {
  const [nameWords, kindWords] = [wordsOf(name), wordsOf(shortKinds.get(kind) ?? kind)];
  const hasKind =
    nameWords.join("").endsWith(kindWords.join("")) ||
    `-${nameWords.join("-")}-`.replaceAll(/\d+-/g, "-").includes(`-${kindWords.join("-")}-`);
  return nameWords.length > 0 && hasKind ? nameWords : [...nameWords, ...kindWords];
}

/** The single words that are known to be neither keywords nor names that the app itself uses. */
const safeSingleWords =
  /(gateway|route|service|secret|filter|extension|deployment|namespace|chart|certificate|policy|role)$/;

/**
 * The result begins with a lower-case letter. It also contains an upper-case letter, unless it is one of
 * `safeSingleWords`.
 */
function toIdentifier(words: readonly string[]): string {
  const [first = "", ...others] = words;
  const text = first + others.map(capitalized).join("");
  if (!/^[a-z]/.test(text)) return `myObject${capitalized(text)}`;
  return /[A-Z\d]/.test(text) || safeSingleWords.test(text) ? text : `my${capitalized(text)}`;
}

const capitalized = (word: string): string => word.charAt(0).toUpperCase() + word.slice(1);
