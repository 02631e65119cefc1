// Most apps use none of these libraries. So in the published package, `defer-libraries.ts` replaces this module with
// one that loads each library at its first use. Keep each export on one line, because that script parses them.
export { create, fromJson, toJson } from "@bufbuild/protobuf";
export { parse, parseAllDocuments } from "yaml";
