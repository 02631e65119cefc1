/** A queue in which namespaces take turns, so that a busy one delays and loses only its own items. */
export class FairQueue<Item extends { readonly namespace: string }> {
  /** The items of each namespace, in the order of the namespaces' turns. No list is empty. */
  readonly #lists = new Map<string, Item[]>();
  readonly #maxSize: number;
  #size = 0;

  constructor(maxSize: number) {
    this.#maxSize = maxSize;
  }

  get size(): number {
    return this.#size;
  }

  /**
   * Adds an item. If the queue is then too long, removes and returns the newest item of the namespace that has the
   * most.
   */
  add(item: Item): Item | undefined {
    const namespaceItems = this.#lists.get(item.namespace) ?? [];
    namespaceItems.push(item);
    this.#lists.set(item.namespace, namespaceItems);
    if (++this.#size <= this.#maxSize) return undefined;
    const longest = this.#lists
      .values()
      .reduce((most, list) => (list.length > most.length ? list : most), namespaceItems);
    const dropped = longest.pop();
    if (namespaceItems.length === 0) this.#lists.delete(item.namespace);
    this.#size--;
    return dropped;
  }

  take(): Item | undefined {
    const [list = []] = this.#lists.values();
    const item = list.shift();
    if (item === undefined) return undefined;
    this.#lists.delete(item.namespace);
    if (list.length > 0) this.#lists.set(item.namespace, list);
    this.#size--;
    return item;
  }

  /** Removes and returns the items of a namespace, or of all. */
  clear(namespace?: string): readonly Item[] {
    const namespaces = namespace === undefined ? [...this.#lists.keys()] : [namespace];
    const items = namespaces.flatMap((each) => this.#lists.get(each) ?? []);
    for (const each of namespaces) this.#lists.delete(each);
    this.#size -= items.length;
    return items;
  }
}
