import type { ComponentChildren } from "preact";
import type { ObjectName } from "../src/inspect/dashboard/items.ts";
import { changeAddress, useAddress } from "./address.ts";
import { keyOf } from "./words.ts";

const blank = {
  /** A URL, a curl command or an object, as for `gatewright explain`. */
  line: "",
  method: "",
  /** One on each line. */
  headers: "",
  gateway: "",
  /** The client's address. */
  from: "",
  /** Shown with the answer. */
  remark: "",
};

export type Question = Readonly<Partial<typeof blank>>;

export const about = (object: ObjectName): Question => ({ line: `${object.kind.toLowerCase()}/${keyOf(object)}` });

/** Opens the explanation of a question. An empty question closes it. */
export const ask = (question: Question): void => changeAddress({ ...blank, ...question });

export function useQuestion(): Required<Question> {
  const { line = "", method = "", headers = "", gateway = "", from = "", remark = "" } = useAddress();
  return { line, method, headers, gateway, from, remark };
}

type AskButtonProps = { readonly question: Question; readonly class?: string; readonly children: ComponentChildren };

export const AskButton = ({ question, class: style = "link", children }: AskButtonProps) => (
  <button type="button" class={style} aria-haspopup="dialog" onClick={() => ask(question)}>
    {children}
  </button>
);
