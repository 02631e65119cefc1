/** Whether the viewer may list objects of a kind in a namespace; the empty namespace stands for all. */
export type MayRead = (kind: string, namespace: string) => boolean;

/** An authenticated user. A new Viewer replaces this one when their rights may have changed. */
export type Viewer = {
  readonly user?: string;
  /**
   * Calls `render` with the viewer's rights. If `render` asks for rights that are not cached yet, they are fetched and
   * `render` is called again.
   */
  readonly see: <T>(render: (mayRead: MayRead) => T | Promise<T>) => Promise<T>;
};

/** Resolves to undefined if the bearer token is not valid. */
export type Authenticate = (token: string) => Promise<Viewer | undefined>;

export const unrestrictedViewer: Viewer = { see: async (render) => render(() => true) };
