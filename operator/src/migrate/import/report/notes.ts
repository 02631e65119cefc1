// Collects the notes for the report of `gatewright import`. A note gives a verdict on one setting, and may ask a
// question that the user answers in `decisions.txt`.
import type { Path } from "@gatewright/crd-types/schema";
import { textOf } from "../../../core/lib/index.ts";
import { ImportError } from "../import-error.ts";
import { namespacedName, type SourceObject } from "../input/objects.ts";

/** The verdicts of notes, the most urgent first. */
export const verdictsByUrgency = [
  "blocked",
  "decide",
  "not served",
  "differs",
  "no effect",
  "decided",
  "same",
] as const;
type NoteVerdict = (typeof verdictsByUrgency)[number];

/** A difference from nginx that `--prove` can observe. It accepts one only where a note names it. */
export type KnownDifference =
  | "blocked"
  | "left-out"
  | "tidy"
  | "https-redirect"
  | "redirect-query"
  | "cors"
  | "escaped-slashes"
  | "normalized-path"
  | "encoded-match"
  | "encoded-rewrite"
  | "wildcard-depth"
  | "default-certificate"
  | "refused-connection"
  | "large-headers"
  | "denial-status"
  | "all-guards"
  | "guard-order"
  | "client-certificate"
  | "forwarded-host"
  | "no-session"
  | "sign-in-encoding";

export type NoteSubject = {
  /** The object that the note is about. Undefined if it is about the whole import. */
  readonly source?: SourceObject | undefined;
  /** An annotation without its prefix, a key of the ConfigMap, or a field of the spec. */
  readonly topic: string;
  /** The path of the field in the object, if the topic does not show it. */
  readonly path?: Path;
  /** The hosts that the note is about. Empty or undefined if it is about all. */
  readonly hosts?: readonly string[];
  readonly difference?: KnownDifference;
};

/** The possible answers to a question, each with its effect. One in capitals, such as `PORT`, is a placeholder. */
export type Choices = Readonly<Record<string, string>>;

export const denyChoice: Choices = { deny: "keep answering 403" };
/** The answers for an authentication or access rule that cannot be imported. */
export const blockedChoices: Choices = { ...denyChoice, open: "serve the requests without it" };

export type Note = NoteSubject & {
  readonly verdict: NoteVerdict;
  readonly message: string;
  readonly question?: { readonly id: string; readonly choices: Choices };
  /** Set if the result behaves as before only because it does without a protection. Every report shows that. */
  readonly isWaiver?: true;
  /** The user's answer to the question. */
  readonly answer?: string;
};

export type ImportNotes = {
  readonly add: (subject: NoteSubject, verdict: NoteVerdict, message: string) => void;
  /** Adds a question, and returns the user's answer. Until there is one, the verdict is `open` or "decide". */
  readonly ask: (
    subject: NoteSubject,
    message: string,
    choices: Choices,
    open?: "decide" | "blocked",
  ) => string | undefined;
  /** Asks the user to accept what the import does anyway. */
  readonly confirm: (subject: NoteSubject, message: string) => void;
  /** Reports what the import has written to switch off a protection. */
  readonly waive: (subject: NoteSubject, message: string) => void;
  readonly isAnswered: (subject: NoteSubject) => boolean;
  readonly has: (source: SourceObject, topic: string) => boolean;
  readonly all: () => readonly Note[];
};

/** The answers by the id of the question. An annotation can raise several questions, and so have several answers. */
export type Decisions = ReadonlyMap<string, readonly string[]>;

const placeholderPatterns: ReadonlyMap<string, RegExp> = new Map([
  ["NAMESPACE/NAME", /^[a-z0-9][a-z0-9-]*\/[a-z0-9][a-z0-9.-]*$/],
  ["ISSUER", /[:@.]/],
  ["URL", /^(https?|oci|file):\/\/\S+$/],
  ["PORT", /^[1-9]\d{0,4}$/],
]);

const isValidAnswer = (answer: string, choices: Choices): boolean =>
  Object.keys(choices).some((choice) => placeholderPatterns.get(choice)?.test(answer) ?? choice === answer);

/** Policies of several kinds often share a name, so their ids have the kind. */
function questionId({ source, topic }: NoteSubject): string {
  if (source === undefined) return topic;
  const kind = textOf(source.value["apiVersion"]).startsWith("gateway.") ? `${source.kind}/` : "";
  return `${kind}${namespacedName(source)}/${topic}`;
}

export function createImportNotes(decisions: Decisions): ImportNotes {
  const notes = new Map<string, Map<string, { readonly note: Note; readonly hosts: Set<string> }>>();

  function addNote(note: Note): void {
    const id = questionId(note);
    const byMessage = notes.get(id) ?? new Map<string, { readonly note: Note; readonly hosts: Set<string> }>();
    const entry = byMessage.get(note.message) ?? { note, hosts: new Set<string>() };
    for (const host of note.hosts ?? []) entry.hosts.add(host);
    notes.set(id, byMessage.set(note.message, entry));
  }

  const ask: ImportNotes["ask"] = (subject, message, choices, open = "decide") => {
    const id = questionId(subject);
    const [answer, other] = decisions.get(id)?.filter((each) => isValidAnswer(each, choices)) ?? [];
    if (other !== undefined) throw new ImportError(`the decision ${id} is both ${answer} and ${other}`);
    const question = { id, choices };
    addNote(
      answer === undefined
        ? { ...subject, verdict: open, message, question }
        : { ...subject, verdict: "decided", message: `${message}; decision: ${answer}`, question, answer },
    );
    return answer;
  };

  return {
    add: (subject, verdict, message) => addNote({ ...subject, verdict, message }),
    ask,
    confirm: (subject, message) => void ask(subject, message, { accept: "keep the result as it is" }),
    waive: (subject, message) => addNote({ ...subject, verdict: "same", message, isWaiver: true }),
    isAnswered: (subject) => decisions.has(questionId(subject)),
    has: (source, topic) => notes.has(questionId({ source, topic })),
    all: () =>
      [...notes.values()].flatMap((each) =>
        [...each.values()].map(({ note, hosts }) => ({ ...note, hosts: [...hosts] })),
      ),
  };
}

/** Decisions that answer none of the questions, as lines of the file. */
export function unusedDecisions(decisions: Decisions, notes: readonly Note[]): readonly string[] {
  const questions = Map.groupBy(
    notes.flatMap(({ question }) => question ?? []),
    ({ id }) => id,
  );
  return [...decisions].flatMap(([id, answers]) =>
    answers
      .filter((answer) => !questions.get(id)?.some(({ choices }) => isValidAnswer(answer, choices)))
      .map((answer) => `${id}: ${answer}`),
  );
}
