import { type ComponentChildren, createContext } from "preact";
import { useContext } from "preact/hooks";
import type { ObjectName } from "../src/inspect/dashboard/items.ts";
import { keyOf } from "./words.ts";

export type Question = {
  /** A URL, a curl command or an object, as for `gatewright explain`. */
  readonly line: string;
  readonly method?: string;
  readonly headers?: readonly string[];
  readonly gateway?: string;
  /** Shown with the answer. */
  readonly remark?: string;
};

export const about = (object: ObjectName): Question => ({ line: `${object.kind.toLowerCase()}/${keyOf(object)}` });

/** Opens the explanation of a question. */
export const Ask = createContext<(question: Question) => void>(() => undefined);

type AskButtonProps = { readonly question: Question; readonly class?: string; readonly children: ComponentChildren };

export function AskButton({ question, class: style = "link", children }: AskButtonProps) {
  const ask = useContext(Ask);
  return (
    <button type="button" class={style} aria-haspopup="dialog" onClick={() => ask(question)}>
      {children}
    </button>
  );
}
