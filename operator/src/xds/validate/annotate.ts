// Envoy's fields carry the rules of protoc-gen-validate. Its successor protovalidate, which we use, expects its rules
// in other options, so this file converts them. https://github.com/bufbuild/protoc-gen-validate#constraint-rules
import {
  create,
  type DescField,
  type DescMessage,
  fromJson,
  getOption,
  hasOption,
  type JsonObject,
  type JsonValue,
  setExtension,
  toJson,
} from "@bufbuild/protobuf";
import { AnySchema, FieldOptionsSchema, MessageOptionsSchema, OneofOptionsSchema } from "@bufbuild/protobuf/wkt";
import * as buf from "@bufbuild/protovalidate/gen/buf/validate/validate_pb.js";
import * as envoy from "@gatewright/crd-types/proto/validate/validate_pb";

/** Envoy's rules for header names. Those of protovalidate reject a comma, and the empty name even if they are not strict. */
export const headerNameRules = {
  strict: {
    pattern: "^:?[0-9a-zA-Z!#$%&'*+-.^_|~\\x60]+$",
    rule: "string.well_known_regex.header_name",
    message: "must be a valid HTTP header name",
  },
  lenient: { pattern: "^[^\\x00\\x0A\\x0D]*$", rule: "string.header", message: "must not contain NUL, CR or LF" },
};

const skippedFields = new WeakSet<DescField>();
const annotatedTypes = new WeakSet<DescMessage>();

/**
 * Adds protovalidate's options to a type and to all types that it can contain.
 *
 * @throws for a rule that protovalidate lacks, so that a newer Envoy API cannot lose one unnoticed.
 */
export function addProtovalidateRules(desc: DescMessage): void {
  if (annotatedTypes.has(desc)) return;
  annotatedTypes.add(desc);
  for (const oneof of desc.oneofs.filter((each) => getOption(each, envoy.required))) {
    oneof.proto.options ??= create(OneofOptionsSchema);
    setExtension(oneof.proto.options, buf.oneof, create(buf.OneofRulesSchema, { required: true }));
  }
  for (const field of desc.fields) {
    if (hasOption(field, envoy.rules)) annotateField(field);
    if (field.message !== undefined) addProtovalidateRules(field.message);
  }
}

function annotateField(field: DescField): void {
  const rules = convertRules(getOption(field, envoy.rules));
  // A member of a oneof is never required: if it is chosen, it is set, and otherwise its rules do not apply.
  if (field.oneof !== undefined) rules.required = false;
  // With a rule for Any on another type, protoc-gen-validate does not look into the message.
  if (rules.type.case === "any" && field.message?.typeName !== AnySchema.typeName) {
    rules.type = { case: undefined };
    rules.ignore = buf.Ignore.ALWAYS;
  }
  if (rules.required && rules.ignore === buf.Ignore.ALWAYS) requireByMessage(field);
  const { type } = rules;
  const inner = type.case === "repeated" ? type.value.items : type.case === "map" ? type.value.values : undefined;
  if ([rules.ignore, inner?.ignore].includes(buf.Ignore.ALWAYS)) skippedFields.add(field);
  field.proto.options ??= create(FieldOptionsSchema);
  setExtension(field.proto.options, buf.field, rules);
}

/**
 * protovalidate ignores `required` whenever it ignores the field's content, so a rule of the containing message has to
 * demand the field.
 */
function requireByMessage({ parent, name }: DescField): void {
  const oneof = [...getOption(parent, buf.message).oneof, { fields: [name], required: true }];
  parent.proto.options ??= create(MessageOptionsSchema);
  setExtension(parent.proto.options, buf.message, create(buf.MessageRulesSchema, { oneof }));
}

/** Whether the rules apply to the messages in this field of an annotated type. */
export const isEntered = (field: DescField): boolean => !skippedFields.has(field);

/**
 * Converts rules from protoc-gen-validate to protovalidate. Both spell most rules alike, so they are converted as JSON.
 */
const convertRules = (rules: envoy.FieldRules): buf.FieldRules =>
  fromJson(buf.FieldRulesSchema, convertField(toJson(envoy.FieldRulesSchema, rules, { enumAsInteger: true })));

function convertField(json: JsonValue): JsonObject {
  const rules: JsonObject = {};
  for (const [type, ofType] of Object.entries(json as JsonObject)) {
    const { required, skip, ignoreEmpty, ...rest } = ofType as JsonObject;
    if (required === true) rules["required"] = true;
    if (ignoreEmpty === true) rules["ignore"] ??= "IGNORE_IF_ZERO_VALUE";
    if (skip === true) rules["ignore"] = "IGNORE_ALWAYS";
    if (type !== "message") rules[type] = convertType(rest);
  }
  return rules;
}

function convertType(rules: JsonObject): JsonObject {
  const { wellKnownRegex, strict, ...rest } = rules;
  if (wellKnownRegex === envoy.KnownRegex.HTTP_HEADER_NAME)
    return { ...rest, pattern: headerNameRules[strict === false ? "lenient" : "strict"].pattern };
  return Object.fromEntries(
    Object.entries(rules).map(([name, rule]) => [
      name,
      ["items", "keys", "values"].includes(name) ? convertField(rule) : rule,
    ]),
  );
}
