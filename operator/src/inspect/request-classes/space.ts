// Defines the requests that can reach a host's routes after Envoy's normalization: the search space of `diff`.
import { escapeRegex } from "../../core/regex/index.ts";
import { escapedSlash, hasPathParametersPattern } from "../../filters/index.ts";
import { not, type PartTest, type RequestCondition, type RequestSpace, test } from "./condition.ts";
import { anyPathTest } from "./matchers.ts";
import type { HostComparison } from "./listener-hosts.ts";

/** The client's address, unless a class needs another. It is from a range that is reserved for documentation. */
export const sampleClientAddress = "203.0.113.1";

export const hostTest = (host: string): PartTest =>
  host.startsWith("*") ? test("host", "regex", `.+${escapeRegex(host.slice(1))}`) : test("host", "exact", host);

/** Dot segments and escapes of unreserved characters, which Envoy removes before routing. */
const unnormalizedPathPattern = String.raw`.*/\.\.?(?:/.*)?|.*%(?i:00|2[de]|3[0-9]|[46][1-9a-f]|[57][0-9a]|5f|7e).*`;

/** `usual` leaves out paths with parameters or kept slashes, lower-case methods, and repeated headers. */
export function requestSpaces({ listenerHost, selected }: HostComparison): {
  readonly usual: RequestSpace;
  readonly all: RequestSpace;
} {
  const managers = selected.map(({ chain }) => chain?.http);
  const impossiblePathPatterns = [
    unnormalizedPathPattern,
    ...(managers.some((each) => each?.keepsRepeatedSlashes) ? [] : [".+//.*|//.+"]),
    ...(managers.some((each) => each?.keepsEscapedSlashes) ? [] : [`.*${escapedSlash}.*`]),
  ];
  const defaults = new Map(
    Object.entries({ path: ["/"], method: ["GET"], host: [listenerHost.exampleHost], client: [sampleClientAddress] }),
  );
  const hostLimits = (): readonly RequestCondition[] => [
    hostTest(listenerHost.host),
    ...[...listenerHost.hosts]
      .filter(
        (other) =>
          listenerHost.host.startsWith("*") &&
          other !== listenerHost.host &&
          other.endsWith(listenerHost.host.slice(1)),
      )
      .map((other) => not(hostTest(other))),
  ];
  function create(isUsual: boolean): RequestSpace {
    const limits: Readonly<Record<string, readonly RequestCondition[]>> = {
      path: [
        anyPathTest,
        not(
          test("path", "regex", [...impossiblePathPatterns, ...(isUsual ? [hasPathParametersPattern] : [])].join("|")),
        ),
      ],
      method: [test("method", "regex", isUsual ? "[A-Z][-A-Z]*" : "[A-Za-z][-A-Za-z]*")],
    };
    const limitsOf = (subject: string): readonly RequestCondition[] => {
      if (subject.startsWith("query ")) return [not(test(subject, "regex", ".*[ #&].*"))];
      return subject === "host" ? hostLimits() : (limits[subject] ?? []);
    };
    return { defaults, limitsOf, repeatsHeaders: !isUsual };
  }
  return { usual: create(true), all: create(false) };
}
