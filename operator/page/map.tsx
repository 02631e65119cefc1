import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { useParameter } from "./address.ts";
import { Filter, Paged, State, Table } from "./controls.tsx";
import { type Period, periods } from "./figures.tsx";
import type { ViewProps } from "./live.ts";
import { columns, type Scene } from "./nodes.tsx";
import { Overview } from "./overview.tsx";
import { fold, foldFrom, inOrder, isPathFound, type Path, pathsOf, ruleId } from "./paths.ts";
import { about, AskButton } from "./question.tsx";
import { isFound, SearchBox } from "./search.tsx";
import { count, distinct, sortedBy, titleOf } from "./words.ts";

export function MapView(props: ViewProps) {
  const { tables } = props;
  const [namespace, setNamespace] = useParameter("namespace");
  const [search, setSearch] = useParameter("search");
  const [layout, setLayout] = useParameter("layout");
  const [chosenPeriod, setPeriod] = useParameter("period");
  const [unfolded, setUnfolded] = useState<readonly string[]>([]);
  // An object, so that choosing the same rule again moves the focus again.
  const [sought, setSought] = useState<{ readonly rule: string }>();
  const isTable = layout === "table";
  // Only the counts since the start include what happened before the page was opened.
  const period: Period = chosenPeriod === "recent" ? "recent" : "all";
  const searchBox = useRef<HTMLInputElement>(null);
  const all = useMemo(() => pathsOf(tables), [tables.route, tables.listener]);
  const rules = useMemo(
    () => new Map(all.flatMap(({ end }) => (end.kind === "rule" ? [[ruleId(end.route, end.rule), end]] : []))),
    [all],
  );
  const problems = useMemo(
    () => Map.groupBy(tables.problem.values(), ({ object }) => titleOf(object)),
    [tables.problem],
  );
  const { paths, unserved, namespaces } = useMemo(() => {
    const isChosen = (its: string) => namespace === "" || its === namespace;
    const chosen = all.filter((path) => isChosen(path.namespace) && (search === "" || isPathFound(search, path)));
    const shown = search === "" || chosen.length >= foldFrom ? fold(chosen, "redirect", unfolded) : chosen;
    const failing = [...tables.route.values()].filter(({ failure }) => failure !== undefined);
    return {
      paths: inOrder(namespace === "" && shown.length >= foldFrom ? fold(shown, "namespace") : shown),
      unserved: sortedBy(
        failing.filter(({ object }) => isChosen(object.namespace) && isFound(search, titleOf(object))),
        ({ id }) => id,
      ),
      namespaces: distinct([...all, ...failing.map(({ object }) => object)].map((each) => each.namespace)),
    };
  }, [all, namespace, search, unfolded]);

  function unfold({ id, namespace: chosen, end }: Path): void {
    if (end.kind === "folded" && end.by === "redirect") setUnfolded([...unfolded, id]);
    else setNamespace(chosen);
    // The button that had the focus is about to go.
    searchBox.current?.focus();
  }

  function choose(rule: string): void {
    setSearch(rule);
    setSought({ rule });
  }

  // The rule's node exists only once the search is rendered, and not at all if it is folded.
  useLayoutEffect(() => {
    if (sought === undefined) return;
    const node = document.querySelector<HTMLElement>(`button:has([data-rule="${CSS.escape(sought.rule)}"])`);
    (node ?? searchBox.current)?.focus();
  }, [sought]);

  const scene: Scene = { tables, problems, period, unfold };
  const cells = Object.fromEntries(
    Object.entries(columns).map(([name, render]) => [name, (path: Path) => render(path, scene)]),
  );
  const empty = all.length === 0 ? "There are no Gateways or routes that you may see." : "Nothing matches.";
  return (
    <>
      <div class="toolbar">
        <h2>Traffic</h2>
        <select aria-label="Period" value={period} onChange={({ currentTarget }) => setPeriod(currentTarget.value)}>
          {Object.entries(periods).map(([value, name]) => (
            <option key={value} value={value}>
              {name}
            </option>
          ))}
        </select>
        <Filter label="Namespace" value={namespace} options={namespaces} onChange={setNamespace} />
      </div>
      <Overview {...props} rules={rules} namespace={namespace} period={period} onChoose={choose} />
      <div class="toolbar second">
        <h2>
          Map{" "}
          <small>
            {count(tables.gateway.size, "Gateway")}, {count(tables.route.size, "route")}
          </small>
        </h2>
        <SearchBox inputRef={searchBox} />
        <button type="button" aria-pressed={isTable} onClick={() => setLayout(isTable ? "" : "table")}>
          Table
        </button>
      </div>
      {isTable ? (
        <Table label="Map" items={paths} columns={cells} empty={empty} />
      ) : (
        <Paged items={paths} empty={empty}>
          {(shown) => (
            <div class="map">
              <div class="headings" aria-hidden="true">
                {Object.keys(columns).map((name) => (
                  <span key={name}>{name}</span>
                ))}
              </div>
              {branches(shown, 0, scene)}
            </div>
          )}
        </Paged>
      )}
      {unserved.length > 0 && (
        <section>
          <h2>Routes that get nothing</h2>
          <Table
            label="Routes that get nothing"
            items={unserved}
            empty=""
            columns={{
              Route: ({ object }) => <AskButton question={about(object)}>{titleOf(object)}</AskButton>,
              Reason: ({ object, failure }) => (
                <State tone="error">
                  {problems.get(titleOf(object))?.find(({ field }) => !field.startsWith("spec.rules"))?.message ??
                    failure}
                </State>
              ),
            }}
          />
        </section>
      )}
    </>
  );
}

/** Paths with the same key share their node in a column. */
const levels = [
  { column: "Gateway", keyOf: ({ gateway }: Path) => gateway },
  { column: "Listener", keyOf: ({ branch }: Path) => branch.id },
  { column: "Host", keyOf: ({ host, id, end }: Path) => (end.kind === "folded" ? id : host) },
  { column: "Route", keyOf: ({ id }: Path) => id },
] as const;

function branches(paths: readonly Path[], depth: number, scene: Scene): ComponentChildren {
  const level = levels[depth];
  const items =
    level === undefined
      ? paths.flatMap((path) => columns.Backend(path, scene)).map((node, index) => <li key={index}>{node}</li>)
      : [...Map.groupBy(paths, level.keyOf)].map(([key, group]) => (
          <li key={key}>
            {group[0] && columns[level.column](group[0], scene)}
            {branches(group, depth + 1, scene)}
          </li>
        ));
  return items.length > 0 && <ul aria-label={`${level?.column ?? "Backend"}s`}>{items}</ul>;
}
