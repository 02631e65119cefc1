// Gives descriptors the comments of their .proto files, so that editors show Envoy's documentation of each field.
import { create } from "@bufbuild/protobuf";
import { type DescriptorProto, type FileDescriptorProto, SourceCodeInfoSchema } from "@bufbuild/protobuf/wkt";

/** Envoy's documentation, as found in go-control-plane's Go sources, by `GoType` and by `GoType.field_name`. */
export type Comments = Readonly<Record<string, string>>;

/** Field numbers of descriptor.proto. A comment's location is a path of such numbers and of list indexes. */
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
        // The second lookup is for a field of a oneof, which Go wraps in a type named after the message and the field.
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
