import type { CertificateItem, ServedCertificate } from "../src/inspect/dashboard/items.ts";
import { State, Table, type Tone } from "./controls.tsx";
import type { Tables } from "./live.ts";
import { about, AskButton } from "./question.tsx";
import { count, distinct, hidden, listSome, titleOf } from "./words.ts";

const warningDays = 30;

const dateOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, 16).replace("T", " ")} UTC`;

type Validity = { readonly tone: Tone; readonly text: string; readonly detail: string };

function validityOf({ validFromMs, expiresMs }: ServedCertificate): Validity {
  if (Date.now() < validFromMs) return { tone: "error", text: "not valid yet", detail: `from ${dateOf(validFromMs)}` };
  const days = Math.floor((expiresMs - Date.now()) / 86_400_000);
  const detail = `until ${dateOf(expiresMs)}`;
  if (days < 0) return { tone: "error", text: "expired", detail };
  if (days > warningDays) return { tone: "ok", text: `${count(days, "day")} left`, detail };
  return { tone: "warning", text: days === 0 ? "less than a day left" : `only ${count(days, "day")} left`, detail };
}

const unusable: Validity = { tone: "error", text: "missing or unusable", detail: "" };

/** The hosts that no certificate of their listener covers, by the listener's id. */
function uncoveredHosts({ listener, route }: Tables): ReadonlyMap<string, readonly string[]> {
  const pairs = [
    ...listener.values().flatMap(({ id, hostname = "", isUncovered }) => (isUncovered ? [{ id, host: hostname }] : [])),
    ...route
      .values()
      .flatMap(({ attachments }) => attachments)
      .flatMap(({ listener: id, uncovered = [] }) => uncovered.map((host) => ({ id, host }))),
  ];
  return new Map([...Map.groupBy(pairs, ({ id }) => id)].map(([id, own]) => [id, own.map(({ host }) => host)]));
}

type Row = CertificateItem & Validity & { readonly uncovered: readonly string[] };

const urgencyOf = ({ tone, uncovered }: Row): number => (tone === "error" ? 2 : Math.sign(uncovered.length));

const expiryOf = ({ content }: Row): number => (content.kind === "served" ? content.expiresMs : 0);

/** Errors come first, then those that miss a host, and then those that expire next. */
function rowsOf(tables: Tables): readonly Row[] {
  const byListener = uncoveredHosts(tables);
  return Array.from(tables.certificate.values(), (certificate) => ({
    ...certificate,
    ...(certificate.content.kind === "served" ? validityOf(certificate.content) : unusable),
    uncovered: distinct(
      certificate.listeners.flatMap((name) => byListener.get(`${titleOf(certificate.object)} ${name}`) ?? []),
    ),
  })).toSorted((left, right) => urgencyOf(right) - urgencyOf(left) || expiryOf(left) - expiryOf(right));
}

export const certificateAlerts = (tables: Tables): number =>
  rowsOf(tables).filter((row) => row.tone !== "ok" || row.uncovered.length > 0).length;

export const Certificates = ({ tables }: { readonly tables: Tables }) => (
  <>
    <h2>Certificates</h2>
    <Table
      label="Certificates"
      items={rowsOf(tables)}
      empty="No listener that you may see has a certificate."
      columns={{
        Validity: ({ tone, text, detail }) => (
          <>
            <State tone={tone}>{text}</State>
            <p class="facts">{detail}</p>
          </>
        ),
        Secret: ({ content }) => (content.kind === "served" ? content.secret || hidden : content.message),
        Hostnames: ({ content, uncovered }) =>
          content.kind === "served" && (
            <>
              <p title={content.hostnames.join(", ")}>{listSome(content.hostnames)}</p>
              {uncovered.length > 0 && <State tone="warning">does not cover {listSome(uncovered)}</State>}
            </>
          ),
        "Used by": ({ object, listeners }) => (
          <>
            <AskButton question={about(object)}>{titleOf(object)}</AskButton>
            <p class="facts">
              {listeners.length === 0
                ? "client certificate for backends"
                : `listener${listeners.length > 1 ? "s" : ""} ${listSome(listeners)}`}
            </p>
          </>
        ),
      }}
    />
  </>
);
