import type { ChainBuilder } from "./chain.ts";
import { buildRespond } from "../../filters/index.ts";

export const dotSegmentsFilter = "gatewright.dot-segments";

/** The first pattern spares nearly all requests the expression. */
const patterns = [
  { case: "contains", value: ".;" },
  { case: "safeRegex", value: { regex: String.raw`[^?]*/\.\.?;.*` } },
] as const;

/**
 * Servlet containers read `/a/..;x/b` as `/b`. Envoy 1.40 resolves such a segment too, but before it decodes dots and backslashes, so
 * `/a/%2e%2e;x/b` would pass the guards of `/b`. This answers 400 if one is left.
 */
export const dotSegmentsEntry: ChainBuilder = () => {
  const { typedConfig = {} } = buildRespond(
    { status: 400 },
    patterns.map((matchPattern) => ({
      name: ":path",
      headerMatchSpecifier: { case: "stringMatch", value: { matchPattern } },
    })),
  );
  return [{ name: dotSegmentsFilter, configType: { case: "typedConfig", value: typedConfig } }];
};
