export { readYaml, type Remark, type Spot, type YamlDocument, type YamlOptions } from "./yaml-read.ts";
