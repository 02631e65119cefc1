export type PemBlock = {
  readonly label: string;
  readonly text: string;
  /** The block has no end line; `text` is what there is. */
  readonly isCut?: true;
};

const begin = "-----BEGIN ";
const dashes = "-----";

/**
 * Finds the blocks of a PEM text and ignores everything between them (RFC 7468). Takes linear time, since the text is
 * untrusted and may be as long as a Secret.
 */
export function parsePem(text: string): readonly PemBlock[] {
  const blocks: PemBlock[] = [];
  for (let at = text.indexOf(begin); at !== -1;) {
    const next = text.indexOf(begin, at + begin.length);
    const piece = text.slice(at, next === -1 ? undefined : next);
    const labelEnd = piece.indexOf(dashes, begin.length);
    const label = labelEnd === -1 ? "" : piece.slice(begin.length, labelEnd);
    const endMark = `-----END ${label}-----`;
    const end = labelEnd === -1 ? -1 : piece.indexOf(endMark, labelEnd);
    blocks.push(
      end === -1 ? { label, text: piece, isCut: true } : { label, text: piece.slice(0, end + endMark.length) },
    );
    at = next;
  }
  return blocks;
}
