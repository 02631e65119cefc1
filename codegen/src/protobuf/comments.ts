// Gives descriptors the comments of their .proto files, so that editors show Envoy's documentation of each field.
import { create } from "@bufbuild/protobuf";
import { type DescriptorProto, type FileDescriptorProto, SourceCodeInfoSchema } from "@bufbuild/protobuf/wkt";

/** The comments of the Go sources, by Go type and by `GoType.field_name`. */
export type Comments = Readonly<Record<string, string>>;

/** A location is a path of field numbers of descriptor.proto, and indexes. */
const [messagesOfFile, fieldsOfMessage, messagesOfMessage] = [4, 2, 3];

/** Normalizes a name for comparison, since Go's names differ from those in .proto files by case and underscores. */
const plain = (name: string) => name.replaceAll("_", "").toLowerCase();

/** Turns one of Envoy's comments into plain text. They are reStructuredText, with notes for Envoy's own tools. */
const readable = (text: string) =>
  text
    .replaceAll(/\[#(?:next-free-field|extension|extension-category|protodoc-title):[^\]]*\]\n?/g, "")
    .replaceAll(/:\w+:`([^`<]*?)\s*(?:<[^`]*>)?`/g, "$1")
    .replaceAll("``", "`")
    .trim();

export function addComments(file: FileDescriptorProto, comments: Comments): void {
  const byName = new Map(Object.entries(comments).map(([name, text]) => [plain(name), readable(text)]));
  const at = (path: number[], text: string | undefined) =>
    text === undefined || text === "" ? [] : [{ path, leadingComments: text.replaceAll(/^/gm, " ") }];
  const locations = (message: DescriptorProto, outer: string, path: number[]): ReturnType<typeof at> => {
    const type = outer + plain(message.name);
    return [
      ...at(path, byName.get(type)),
      ...message.field.flatMap(({ name }, index) =>
        // Each field of a oneof has a Go type of its own.
        at(
          [...path, fieldsOfMessage, index],
          byName.get(plain(`${type}.${name}`)) ?? byName.get(plain(`${type}${name}.${name}`)),
        ),
      ),
      ...message.nestedType.flatMap((nested, index) => locations(nested, type, [...path, messagesOfMessage, index])),
    ];
  };
  const location = file.messageType.flatMap((message, index) => locations(message, "", [messagesOfFile, index]));
  file.sourceCodeInfo = create(SourceCodeInfoSchema, { location });
}
