/** The longest text for which we suggest a name. No name is longer, and the limit bounds the work. */
const maxLength = 100;

/** The name that `input` most likely means: one that ends with it, or differs in at most three characters. */
export function nearestName(input: string, names: Iterable<string>): string | undefined {
  const text = input.trim().toLowerCase();
  if (text === "" || text.length > maxLength) return undefined;
  const last = (name: string) => name.slice(name.lastIndexOf(".") + 1);
  const distanceTo = (name: string) => Math.min(editDistance(text, name), editDistance(last(text), last(name)) + 1);
  const [best] = [...names]
    .map((name) => ({ name, distance: distanceTo(name) }))
    .toSorted((a, b) => a.distance - b.distance);
  return best !== undefined && best.distance <= Math.min(3, last(text).length / 2 + 1) ? best.name : undefined;
}

/** The number of edits that turn one text into the other: https://en.wikipedia.org/wiki/Levenshtein_distance */
export function editDistance(from: string, to: string): number {
  let previousRow = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let row = 0; row < from.length; row++) {
    const line = [row + 1];
    for (let column = 0; column < to.length; column++) {
      const replaced = (previousRow[column] ?? 0) + (from[row] === to[column] ? 0 : 1);
      line.push(Math.min(replaced, (previousRow[column + 1] ?? 0) + 1, (line[column] ?? 0) + 1));
    }
    previousRow = line;
  }
  return previousRow.at(-1) ?? 0;
}
