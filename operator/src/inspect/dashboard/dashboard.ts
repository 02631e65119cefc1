// Serves the read-only web dashboard and its `/api`. The operator does that, because only it knows what Envoys have
// accepted. It therefore sees the viewers' tokens, unless they use `--as-viewer`. Viewers connect by port forwarding,
// since the API server's Service proxy removes `Authorization`. Items are computed outside of the reconcile loop, once
// for all viewers and only while a page is open. A browser gets the difference from what it already has, so a slow
// browser needs no queue.
// Design notes on the data:
// - Envoy's stats access logger counts traffic. A route's `stat_prefix` would miss Envoy's local replies, and take
//   memory for idle routes.
// - Envoys log only failed and slow requests to the operator, on the xDS port, which needs no extra certificate.
//   Logging all requests would make our load grow with the traffic. The access log is part of a listener, so switching
//   it on for a viewer would drain connections.
// - The page's map of routes consists of nested lists on a grid, which need no layout algorithm and work with screen
//   readers.
import { pipeline } from "node:stream/promises";
import { createFieldLocator } from "../../cluster/source/index.ts";
import { parseJson } from "../../core/lib/index.ts";
import {
  explain,
  type Explanation,
  type InvalidInput,
  parseQuestion,
  type Question,
  readQuestion,
} from "../explain/index.ts";
import { createExposureHandler } from "./exposure.ts";
import { bearerToken, type DashboardHandler, HttpError, sendJson } from "./http.ts";
import { createDashboardModel, type ModelOptions } from "./model/model.ts";
import { loadPage, pageFiles } from "./page.ts";
import { redact } from "./redact.ts";
import { streamUpdates } from "./stream.ts";
import { queryTables } from "./tables.ts";
import type { Authenticate, Viewer } from "./viewer.ts";

export type DashboardOptions = ModelOptions & { readonly authenticate: Authenticate; readonly version: string };

export type Dashboard = { readonly handle: DashboardHandler; readonly filesChanged: () => void };

/**
 * The maximum number of open streams, in total and for one user. Each open page has one stream, which costs memory: it
 * remembers all items that it has sent.
 */
const maxStreams = { all: 64, user: 16 };

/** Serves the page and its data. Create it before the reconciler's first round, so that it sees all changes. */
export async function createDashboard(options: DashboardOptions): Promise<Dashboard> {
  const { authenticate, version } = options;
  const model = createDashboardModel(options);
  const exposureFor = createExposureHandler(options);
  const page = await loadPage();
  /** The user of each open stream. */
  const streams = new Map<object, string | undefined>();

  const handle: DashboardHandler = async (request, response, url) => {
    const file = pageFiles.find(({ path }) => path === url.pathname);
    if (file !== undefined)
      return void response.writeHead(200, { "content-type": `${file.type}; charset=utf-8` }).end(page.get(file.name));
    if (!url.pathname.startsWith("/api/")) throw new HttpError(404, "not found");
    const authenticateViewer = () => authenticate(bearerToken(request.headers.authorization));
    const viewer = await authenticateViewer();
    if (viewer === undefined) throw new HttpError(401, "the API server does not accept the token");

    switch (url.pathname) {
      case "/api/session":
        return sendJson(response, { user: viewer.user, version });
      case "/api/explain":
        return sendJson(response, await explainForViewer(url.searchParams, viewer, options));
      case "/api/exposure":
        return sendJson(response, await exposureFor(viewer));
      case "/api/tables":
        return sendJson(response, await queryTables(url.searchParams, viewer, options.reconciler));
      case "/api/envoys": {
        const envoys = await model.envoys();
        return sendJson(response, await viewer.see((mayRead) => envoys.flatMap((item) => redact(item, mayRead) ?? [])));
      }
      case "/api/stream": {
        const userStreams = [...streams.values()].filter((user) => user === viewer.user);
        if (streams.size >= maxStreams.all || userStreams.length >= maxStreams.user)
          throw new HttpError(429, "too many dashboard pages are open");
        response.writeHead(200, { "content-type": "application/x-ndjson" });
        if (request.method === "HEAD") return void response.end();
        streams.set(response, viewer.user);
        return pipeline(jsonLines(streamUpdates(model, authenticateViewer)), response).finally(() =>
          streams.delete(response),
        );
      }
      default:
        throw new HttpError(404, "not found");
    }
  };
  return { handle, filesChanged: model.filesChanged };
}

async function* jsonLines(values: AsyncIterable<unknown>): AsyncGenerator<string> {
  for await (const value of values) yield `${JSON.stringify(value)}\n`;
}

/** Explains the configuration that is being served. The query may hold credentials: do not log it. */
async function explainForViewer(
  query: URLSearchParams,
  viewer: Viewer,
  { reconciler: { translation, store, xds, read }, files }: Pick<ModelOptions, "reconciler" | "files">,
): Promise<Explanation> {
  const question = parseQuestionQuery(query);
  if (question.kind === "invalid") throw new HttpError(400, question.message);
  const locations = files && { place: createFieldLocator(files.place) };
  const answer = await viewer.see((mayRead) =>
    read(() => explain({ ...translation, store, xds }, question, { mayRead, ...locations })),
  );
  if (answer.kind === "invalid") throw new HttpError(400, answer.message);
  return answer;
}

/** Reads the question from a request. Programs send a `question` as JSON; the page sends the fields of its form. */
function parseQuestionQuery(query: URLSearchParams): Question | InvalidInput {
  const { question, line = "", method, gateway, from } = Object.fromEntries(query);
  if (question !== undefined) return readQuestion(parseJson(question));
  return parseQuestion(line, {
    headers: query.getAll("header"),
    ...(method && { method }),
    ...(gateway && { gateway }),
    ...(from && { from }),
  });
}
