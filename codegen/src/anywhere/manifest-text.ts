// The build bundles the operator's reader into this file, so that all commands read YAML and JSON as kubectl does.
export { lineOfFirstContent } from "../../../operator/src/cluster/source/files/locate.ts";
export { parseDocument } from "../../../operator/src/cluster/source/files/parse.ts";
export { splitDocuments } from "../../../operator/src/cluster/source/files/split.ts";
