import { useMemo } from "preact/hooks";
import { useParameter } from "./address.ts";
import { Filter, State, Table } from "./controls.tsx";
import type { Tables } from "./live.ts";
import { about, AskButton } from "./question.tsx";
import { count, distinct, sortedBy, titleOf } from "./words.ts";

export function Problems({ tables }: { readonly tables: Tables }) {
  const [kind, setKind] = useParameter("kind");
  const [namespace, setNamespace] = useParameter("namespace");
  const all = useMemo(
    () => sortedBy(tables.problem.values(), ({ severity, object, field }) => `${severity} ${titleOf(object)} ${field}`),
    [tables.problem],
  );
  const chosen = all.filter(
    ({ object }) => ["", object.kind].includes(kind) && ["", object.namespace].includes(namespace),
  );
  const errors = chosen.filter(({ severity }) => severity === "error").length;
  return (
    <>
      <div class="toolbar">
        <h2>
          Problems{" "}
          <small>
            {count(errors, "error")}, {count(chosen.length - errors, "warning")}
          </small>
        </h2>
        <Filter label="Kind" value={kind} options={distinct(all.map(({ object }) => object.kind))} onChange={setKind} />
        <Filter
          label="Namespace"
          value={namespace}
          options={distinct(all.map(({ object }) => object.namespace))}
          onChange={setNamespace}
        />
      </div>
      <Table
        label="Problems"
        items={chosen}
        empty={all.length === 0 ? "No problems." : `Nothing matches. The filters hide ${count(all.length, "problem")}.`}
        columns={{
          Severity: ({ severity }) => <State tone={severity}>{severity}</State>,
          Object: ({ object, field }) => (
            <>
              {object.name !== "" && <AskButton question={about(object)}>{titleOf(object)}</AskButton>}
              <code class="facts">{field}</code>
            </>
          ),
          Problem: ({ message, hint, place }) => (
            <>
              <p>{hint === undefined ? message : `${message} (${hint})`}</p>
              <code class="facts">{place}</code>
            </>
          ),
        }}
      />
    </>
  );
}
