/** Removes what nginx or Apache ignore and Envoy rejects: space around lines, and comment fields. Keeps the line numbers. */
export const normalizeHtpasswd = (text: string): string =>
  text
    .split(/\r\n?|\n/)
    .map((line) => line.split(":", 2).join(":").trim())
    .join("\n");
