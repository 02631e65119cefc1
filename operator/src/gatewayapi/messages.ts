/**
 * The maximum length of a condition's message. The API allows 32,768 characters, but a lower limit keeps messages
 * readable, and keeps text that they quote from filling etcd.
 */
export const maxMessageLength = 1024;

/** Shortens a message to its limit, without cutting within a character. */
export function cutMessage(message: string): string {
  if (message.length <= maxMessageLength) return message;
  let end = maxMessageLength - 1;
  const last = message.charCodeAt(end - 1);
  const isHighSurrogate = last >= 0xd800 && last <= 0xdbff;
  if (isHighSurrogate) end--;
  return `${message.slice(0, end)}…`;
}

/** Lists the first few `items`, and says how many more there are. */
export function formatList(items: readonly string[], separator = ", ", shown = 5): string {
  const head = items.slice(0, shown).join(separator);
  return items.length > shown ? `${head}${separator}and ${items.length - shown} more` : head;
}

/** A kind as people write it: `Secret`, `example.com/Widget`. */
export const formatKind = ({ group, kind }: { readonly group: string; readonly kind: string }): string =>
  group === "" ? kind : `${group}/${kind}`;

/**
 * Names, for a message, the object whose settings apply. `name` is that of a GatewayClass or, for the mesh, a whole
 * phrase such as `XMesh main`.
 */
export const describeClass = (name: string): string => (name.includes(" ") ? name : `GatewayClass ${name}`);

/** A time in the form of Kubernetes. */
export const formatTime = (ms: number): string => new Date(ms).toISOString().replace(".000Z", "Z");
