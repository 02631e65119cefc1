// Helpers for both forms of `ext_authz`: the Gateway API's `ExternalAuth`, and an HTTPFilter with Envoy's config.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { buildScript, luaFiles, type NamedFilter } from "../kit/index.ts";

export const authTimeout = durationFromMs(5_000);

const hopHeadersScript = luaFiles("external-auth/hop-headers.lua");

/**
 * `ext_authz` copies the headers `copied` from the server's response to the request, even those that the response's
 * `Connection` header marks as hop-by-hop. This script runs afterwards and removes the marked ones. It also removes the
 * headers `claimed`, which the client has sent to the server, unless they now have the server's value.
 */
export const buildUnverifiedHeaderRemoval = (
  copiedHeaders: readonly string[],
  clientSentHeaders: readonly string[] = [],
): readonly NamedFilter[] =>
  copiedHeaders.length === 0
    ? []
    : [
        buildScript("hop_headers", hopHeadersScript, {
          copied: [...copiedHeaders],
          ...(clientSentHeaders.length > 0 && { claimed: [...clientSentHeaders] }),
        }),
      ];

const headerVariantsScript = luaFiles("external-auth/other-spellings.lua");

/**
 * A gRPC server may set any header, so we cannot remove the client's variants of their names beforehand. This script
 * removes them afterwards.
 */
export const buildHeaderVariantCleanup = (): NamedFilter => buildScript("other_spellings", headerVariantsScript);

export const exactHeaderNameMatchers = (names: readonly string[]) => ({
  patterns: names.map((name) => ({ matchPattern: { case: "exact", value: name } as const, ignoreCase: true })),
});
