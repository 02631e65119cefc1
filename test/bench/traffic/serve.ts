// Objects that exist for one measurement. Disposal removes them.
import { type Answer, send } from "../../support/http-client.ts";
import { hostOf, httpPort, type KubernetesObject } from "../cluster/objects.ts";
import { until } from "../cluster/program.ts";
import type { Session } from "../cluster/session.ts";

export async function applied({ writer }: Session, objects: readonly KubernetesObject[]): Promise<AsyncDisposable> {
  await using created = new AsyncDisposableStack();
  for (const object of objects) {
    await writer.create(object);
    created.defer(() => writer.remove(object));
  }
  return created.move();
}

/** Also waits until the last object, a route, answers. */
export async function serve(session: Session, objects: readonly KubernetesObject[]): Promise<AsyncDisposable> {
  await using created = new AsyncDisposableStack();
  created.use(await applied(session, objects));
  await answerOf(objects.at(-1)?.metadata.name ?? "", "answers", hasStatus(200));
  return created.move();
}

export const hasStatus = (wanted: number) => (answer: Answer) => answer.status === wanted;

/** Enough for an Envoy under Valgrind, but a row that fails still leaves time for the others. */
export const patience = { withinMs: 120_000 } as const;

type Request = { readonly path?: string; readonly from?: string; readonly headers?: Readonly<Record<string, string>> };

/** Asks until the route gives such an answer. Each request has a new connection, which gets the current listener. */
export async function answerOf(
  route: string,
  what: string,
  accept: (answer: Answer) => boolean,
  { path = "/", from = "127.0.0.1", headers = {} }: Request = {},
): Promise<Answer> {
  let last: Answer = { status: 0, headers: {}, body: "no answer", echo: undefined };
  const isAccepted = async () => {
    last = await send({ port: httpPort, host: hostOf(route), from }, path, { headers }).catch(() => last);
    return last.status !== 0 && accept(last);
  };
  await until(`${route} ${what}`, isAccepted, {
    ...patience,
    state: () => `${last.status} ${last.body.slice(0, 200)}`,
  });
  return last;
}

/** Waits until the backend gets, or does not get, this header with a request. */
export const untilBackendGets = (route: string, header: string, isWanted: boolean, headers = {}) =>
  answerOf(
    route,
    `${isWanted ? "sends" : "does not send"} ${header}`,
    ({ status, body }) => status === 200 && body.toLowerCase().includes(`${header}:`) === isWanted,
    { path: "/headers", headers },
  );
