import type { CertificateItem } from "../src/inspect/dashboard/items.ts";
import { State, Table } from "./controls.tsx";
import type { Tables } from "./live.ts";
import { about, AskButton } from "./question.tsx";
import { count, hidden, titleOf } from "./words.ts";

const warningDays = 30;

const daysLeft = ({ expiresMs }: CertificateItem): number => Math.floor((expiresMs - Date.now()) / 86_400_000);

export const expiringCertificates = ({ certificate }: Tables): number =>
  [...certificate.values()].filter((each) => daysLeft(each) <= warningDays).length;

function validity(certificate: CertificateItem) {
  const days = daysLeft(certificate);
  const tone = days < 0 ? "error" : days <= warningDays ? "warning" : "ok";
  const text = { error: "expired", warning: `only ${count(days, "day")} left`, ok: `${count(days, "day")} left` }[tone];
  return (
    <>
      <State tone={tone}>{days === 0 ? "less than a day left" : text}</State>
      <p class="facts">until {new Date(certificate.expiresMs).toISOString().slice(0, 16).replace("T", " ")} UTC</p>
    </>
  );
}

export const Certificates = ({ tables }: { readonly tables: Tables }) => (
  <>
    <h2>Certificates</h2>
    <Table
      label="Certificates"
      items={[...tables.certificate.values()].toSorted((left, right) => left.expiresMs - right.expiresMs)}
      empty="No listener that you may see has a certificate."
      columns={{
        Validity: validity,
        Secret: ({ secret }) => secret || hidden,
        Hostnames: ({ hostnames }) => hostnames.join(", "),
        "Used by": ({ object, listeners }) => (
          <>
            <AskButton question={about(object)}>{titleOf(object)}</AskButton>
            <p class="facts">
              {listeners.map((name) => `listener ${name}`).join(", ") || "client certificate for backends"}
            </p>
          </>
        ),
      }}
    />
  </>
);
