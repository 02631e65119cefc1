// The search of a view. A word finds its text, and a host or URL also finds what serves it.
import type { Ref } from "preact";
import { useParameter } from "./address.ts";

/** Without scheme and port, which a load balancer may change on the way to a listener. */
type Target = { readonly host: string; readonly path: string };

export function targetOf(url: string): Target | undefined {
  const [, scheme, host, port, path = "/"] =
    /^(\w+:\/\/)?([\w*-]+(?:\.[\w-]+)*)(:\d+)?(\/[^?#]*)?(?:[?#].*)?$/.exec(url.toLowerCase()) ?? [];
  // Without any of these, it is a name such as `shop/cart`.
  return host !== undefined && (scheme || host.includes(".") || (port && host === "localhost"))
    ? { host, path }
    : undefined;
}

/** Whether rules for a hostname and for path prefixes may get requests for the target. Its path `/` stands for all. */
export const mayServe = (hostname: string, prefixes: readonly string[], { host, path }: Target): boolean =>
  (hostname.startsWith("*") ? host.endsWith(hostname.slice(1)) : host === hostname) &&
  (path === "/" || prefixes.some((prefix) => path.startsWith(prefix.toLowerCase())));

export const isFound = (search: string, text: string, fits?: (target: Target) => boolean): boolean =>
  search
    .toLowerCase()
    .split(" ")
    .every((word) => {
      if (text.toLowerCase().includes(word)) return true;
      const target = targetOf(word);
      return target !== undefined && fits?.(target);
    });

export function SearchBox({ inputRef }: { readonly inputRef?: Ref<HTMLInputElement> }) {
  const [search, setSearch] = useParameter("search");
  return (
    <input
      {...(inputRef && { ref: inputRef })}
      type="search"
      aria-label="Search"
      placeholder="Search, or paste a URL"
      value={search}
      onInput={({ currentTarget }) => setSearch(currentTarget.value)}
    />
  );
}
