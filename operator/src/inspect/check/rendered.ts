// Relates the objects that kustomize has made to the text of their files, so that messages can name a line.
import { decode, type DocumentText, guessObject, splitDocuments } from "../../cluster/source/index.ts";
import { fieldAt, textOf } from "../../core/lib/index.ts";
import type { Input, RenderedObject } from "./input.ts";

/** Gives each object the document that it was probably made from. Its name may have got a prefix or a suffix. */
export function withSourceDocuments(objects: readonly RenderedObject[], parts: readonly DocumentText[]) {
  const documents = parts.map((part) => {
    const [kind, key = ""] = (guessObject(part.text) ?? "").split(" ");
    return { kind, name: key.slice(key.indexOf("/") + 1), part };
  });
  const byKind = Map.groupBy(documents, ({ kind }) => kind);
  return objects.map((object) => {
    const name = textOf(fieldAt(object.value, "metadata", "name"));
    const alike = byKind.get(textOf(object.value["kind"])) ?? [];
    const source = alike.find((each) => each.name === name) ?? alike.find((each) => name.includes(each.name));
    return { ...object, part: (source ?? alike[0])?.part ?? { text: "", linesBefore: 0 } };
  });
}

/** For readers of text: each rendered object takes one line, where its document begins, or else the next free one. */
export function withRenderedText(input: Input): Input {
  if (input.rendered === undefined || !("bytes" in input)) return input;
  const text = decode(input.bytes);
  const objects = withSourceDocuments(input.rendered, typeof text === "string" ? splitDocuments(text) : []);
  const lines: string[] = [];
  for (const { value, part } of objects.toSorted((left, right) => left.part.linesBefore - right.part.linesBefore)) {
    while (lines.length < part.linesBefore - 1) lines.push("");
    lines.push(...(lines.length > 0 ? ["---"] : []), JSON.stringify(value));
  }
  return { ...input, bytes: Buffer.from(lines.join("\n")) };
}
