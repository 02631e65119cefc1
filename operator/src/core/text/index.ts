export { readYaml, type OffsetMessage, type Spot, type YamlDocument, type YamlOptions } from "./yaml-read.ts";
