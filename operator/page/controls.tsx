import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { formatNumber } from "./words.ts";

export type Tone = "ok" | "warning" | "error" | "waiting";

const shapes: Readonly<Record<Tone, string>> = {
  ok: "M2 6.5 5 9.5 10 3",
  warning: "M6 1.5 11 10.5H1Z",
  error: "M2.5 2.5l7 7m0-7-7 7",
  waiting: "M6 1.5A4.5 4.5 0 1 0 10.5 6",
};

/** A state, by shape and word as well as by colour. */
export const State = ({ tone, children }: { readonly tone: Tone; readonly children: ComponentChildren }) => (
  <span class={`state ${tone}`}>
    <svg viewBox="0 0 12 12" aria-hidden="true">
      <path d={shapes[tone]} />
    </svg>
    {children}
  </span>
);

type FilterProps = {
  readonly label: string;
  /** Empty: all. */
  readonly value: string;
  readonly options: readonly string[];
  readonly onChange: (value: string) => void;
};

export const Filter = ({ label, value, options, onChange }: FilterProps) => (
  <select aria-label={label} value={value} onChange={({ currentTarget }) => onChange(currentTarget.value)}>
    {[...new Set(["", ...options, value])].map((option) => (
      <option key={option} value={option}>
        {option || `All ${label.toLowerCase()}s`}
      </option>
    ))}
  </select>
);

const pageSize = 50;

type PagedProps<T> = {
  readonly items: readonly T[];
  /** Shown if there are no items. */
  readonly empty: string;
  /** How many it shows at first. */
  readonly first?: number;
  readonly children: (shown: readonly T[]) => ComponentChildren;
};

/** Renders the first items of a long list, and more on request. */
export function Paged<T>({ items, empty, first = pageSize, children }: PagedProps<T>) {
  const [limit, setLimit] = useState(first);
  if (items.length === 0) return <p class="empty">{empty}</p>;
  return (
    <>
      {children(items.slice(0, limit))}
      {items.length > limit && (
        <button type="button" class="more" onClick={() => setLimit(Math.max(pageSize, limit * 2))}>
          Show more ({formatNumber(items.length - limit)} left)
        </button>
      )}
    </>
  );
}

type TableProps<T> = Omit<PagedProps<T>, "children"> & {
  readonly label: string;
  readonly columns: Readonly<Record<string, (item: T) => ComponentChildren>>;
};

export const Table = <T extends { readonly id: string }>({ label, columns, ...paged }: TableProps<T>) => (
  <Paged {...paged}>
    {(shown) => (
      <table aria-label={label}>
        <thead>
          <tr>
            {Object.keys(columns).map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((item) => (
            <tr key={item.id}>
              {Object.entries(columns).map(([name, cell]) => (
                <td key={name} data-column={name}>
                  <div>{cell(item)}</div>
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    )}
  </Paged>
);
