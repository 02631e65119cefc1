// `oauth2` rewrites the header `Cookie`: with the decrypted tokens, in another order, and without quotes. So
// `request.lua` sets the application's cookies aside in another header, which then replaces `Cookie`.
import { buildRequestHeaderMutation, type NamedFilter, removeHeader, writeHeader } from "../kit/index.ts";
import { idTokenHeader } from "./form.ts";

/** `request.lua` and `answers.lua` use the same header name. */
export const savedCookiesHeader = "x-gatewright-cookies";

export const restoredCookiesFilter = "gatewright.cookies";

/**
 * The other names that a backend may read as the ID token's header. Removing each one is cheaper than matching a
 * pattern.
 */
const idTokenHeaderVariants = idTokenHeader
  .split("-")
  .reduce<readonly string[]>(
    (starts, word, at) =>
      at === 0 ? [word] : starts.flatMap((start) => ["-", "_", "."].map((separator) => start + separator + word)),
    [],
  )
  .filter((name) => name !== idTokenHeader);

/** Runs after `oauth2`. It also removes forged ID tokens, which saves each request a filter. */
export function restoreCookies(): NamedFilter {
  const restore = [removeHeader("cookie"), writeHeader("cookie", `%REQ(${savedCookiesHeader})%`)];
  return buildRequestHeaderMutation(
    [...restore, ...[savedCookiesHeader, ...idTokenHeaderVariants].map(removeHeader)],
    restoredCookiesFilter,
  );
}
