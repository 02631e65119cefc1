// Most apps call none of these. So in the package, `defer-libraries.ts` replaces this module by one that loads each
// library at its first use. Keep each export in one line, as that script reads them.
export { create, fromJson, toJson } from "@bufbuild/protobuf";
export { parse, parseAllDocuments } from "yaml";
