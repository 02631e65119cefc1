import type { Constant, Feature } from "./model.ts";
import { constant, multilineLiteral, type SourceStatement, typeAlias, unionOf } from "./source.ts";
import { docsOf, literal } from "./text.ts";

const featureType = `export type Feature = {
  readonly name: FeatureName;
  readonly channel: FeatureChannel;
  readonly sets: readonly FeatureSet[];
};`;

/** The module `gateway/features`: the features for `GatewayClass.status.supportedFeatures`. */
export const emitFeatures = (
  features: readonly Feature[],
  constants: readonly Constant[],
): readonly SourceStatement[] => {
  const sets = [...new Set(features.flatMap((feature) => feature.sets))].toSorted();
  return [
    typeAlias("FeatureName", unionOf(features.map(({ name }) => name)), "The name of a feature."),
    typeAlias(
      "FeatureChannel",
      unionOf(["standard", "experimental"]),
      "The release channel of the Gateway API to which a feature belongs.",
    ),
    typeAlias("FeatureSet", unionOf(sets), "The sets into which the conformance suite sorts features."),
    featureType,
    constant(
      "features",
      multilineLiteral("{", features.map(featureEntrySource), "}"),
      "All features by name.",
      "{ readonly [Name in FeatureName]: Feature & { readonly name: Name } }",
    ),
    ...constants.map(({ name, value, doc }) => constant(name, literal(value), doc)),
  ];
};

/**
 * One feature as source text. It is built as a string, because ts-morph's structures cannot put a comment on a member
 * of an object literal.
 */
const featureEntrySource = ({ name, channel, sets, doc }: Feature): string =>
  [
    ...docsOf(doc).map((text) => `/** ${text.replaceAll("\n", "\n * ")} */`),
    `${name}: { name: ${literal(name)}, channel: ${literal(channel)}, sets: [${sets.map(literal).join(", ")}] }`,
  ].join("\n");
