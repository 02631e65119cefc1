// The view, its filters and its question are kept after the `#`, so that they survive a reload and can be passed on.
import { useLayoutEffect, useState } from "preact/hooks";
import { storeKey } from "./api.ts";

/** Written as `#view?name=value`. */
type Address = Readonly<Partial<Record<string, string>>>;

let current: Address = {};
const listeners = new Set<(address: Address) => void>();

/** Follows the address bar. The key of a link leaves it at once, because others may see it there. */
export function followAddress(): void {
  function read(): void {
    const key = /^#key=([\w-]+)$/.exec(location.hash)?.[1];
    if (key === undefined) return show(history.state ?? parse(location.hash));
    storeKey(key);
    changeAddress({});
  }
  addEventListener("hashchange", read);
  read();
}

export function useAddress(): Address {
  const [, setAddress] = useState(current);
  useLayoutEffect(() => {
    listeners.add(setAddress);
    return () => void listeners.delete(setAddress);
  }, []);
  return current;
}

/** One value of the address; empty if it has none. */
export const useParameter = (name: string): readonly [string, (value: string) => void] => [
  useAddress()[name] ?? "",
  (value) => changeAddress({ [name]: value }),
];

/** What must not be passed on stays in the tab's history, where a reload still finds it. */
export function changeAddress(change: Address): void {
  show({ ...current, ...change });
  const omitted = mayHoldCredentials(current) && { line: "", headers: "" };
  history.replaceState(current, "", format({ ...current, ...omitted, remark: "" }));
}

const credentialPattern =
  /auth|bearer|cookie|key|passw|secret|session|sig|token|\s(-[bdu]|--data|--json|--user)|\/\/[^\s/]*@/i;

/** Looks at all of a question but the host and path of a plain URL, and the name of an object. */
export const mayHoldCredentials = ({ line = "", headers = "" }: Address): boolean =>
  credentialPattern.test(`${line.replace(/^[^\s?@]*(?=$|[\s?])/, "")} ${headers}`);

function show(address: Address): void {
  current = address;
  for (const listener of listeners) listener(address);
}

function parse(hash: string): Address {
  const [, view, query] = /^#([^?]*)(.*)/.exec(hash) ?? [];
  return { ...Object.fromEntries(new URLSearchParams(query)), view };
}

function format({ view = "map", ...values }: Address): string {
  const query = new URLSearchParams(Object.entries(values).flatMap(([name, value]) => (value ? [[name, value]] : [])));
  return query.size === 0 ? `#${view}` : `#${view}?${query}`;
}
