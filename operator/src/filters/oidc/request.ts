// `oauth2` writes the header `Cookie` anew: with the decrypted tokens, in another order, and without quotes. So
// `request.lua` sets the application's cookies aside in another header, which then replaces `Cookie`.
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "../kit/index.ts";
import { idTokenHeader } from "./form.ts";

/** `request.lua` has this name too. */
const aside = "x-gatewright-cookies";

export const restoredCookiesFilter = "gatewright.cookies";

/** The other names that a backend may read as the ID token's header. To remove each is cheaper than to match a pattern. */
const otherSpellings = idTokenHeader
  .split("-")
  .reduce<readonly string[]>(
    (starts, word, at) =>
      at === 0 ? [word] : starts.flatMap((start) => ["-", "_", "."].map((mark) => start + mark + word)),
    [],
  )
  .filter((name) => name !== idTokenHeader);

const remove = (value: string) => ({ action: { case: "remove", value } }) as const;

/** Runs after `oauth2`. It also removes forged ID tokens, which saves each request a filter. */
export const restoreCookies = (): NamedFilter => ({
  name: restoredCookiesFilter,
  typedConfig: packAny(HeaderMutationSchema, {
    mutations: {
      requestMutations: [
        remove("cookie"),
        { action: { case: "append", value: { header: { key: "cookie", value: `%REQ(${aside})%` } } } },
        ...[aside, ...otherSpellings].map(remove),
      ],
    },
  }),
});
