// Implements `explain --send`: sends a real request to a local Envoy, and finds it in the access log by its source
// port. Envoy replaces request IDs, a request header could change routing, and a response header would leak config.
import { open } from "node:fs/promises";
import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { isIPv4 } from "node:net";
import { setTimeout } from "node:timers/promises";
import { messageOf } from "../../core/lib/index.ts";
import { type LoggedRequest, parseAccessLogLine } from "./access-log.ts";
import { parseQuestionUrl, type RequestQuestion, serverNameOfQuestion, splitHeader } from "./question.ts";
import { invalidInput, type InvalidInput, isHttpUrl, type ParsedUrl, parseRequestUrl } from "./target.ts";

const responseTimeoutMs = 30_000;
/** How long we wait for a request's line in the log, which Envoy flushes five times a second in standalone mode. */
const logTimeoutMs = 5_000;

const isLoopback = (host: string): boolean => host === "::1" || (isIPv4(host) && host.startsWith("127."));

/** Sends a request without a body to an Envoy on loopback, and returns its line of the access log. */
export async function sendAndReadLog(
  question: RequestQuestion,
  accessLog: string,
  envoyAddress: string | undefined,
): Promise<LoggedRequest | InvalidInput> {
  const target = parseQuestionUrl(question);
  if ("kind" in target || !isHttpUrl(target)) return invalidInput("--send needs an http or https URL");
  const envoy =
    envoyAddress === undefined
      ? { ...target, host: isLoopback(target.host) ? target.host : "127.0.0.1" }
      : parseRequestUrl(`tcp://${envoyAddress}`);
  if ("kind" in envoy || !isLoopback(envoy.host))
    return invalidInput("--send-to must be a loopback address with a port, such as 127.0.0.1:8080");
  try {
    const log = await open(accessLog);
    try {
      const { size: start } = await log.stat();
      const port = await sendRequest(question, target, envoy);
      for (const deadline = Date.now() + logTimeoutMs; Date.now() < deadline; await setTimeout(50)) {
        const { buffer } = await log.read({
          buffer: Buffer.alloc(Math.max(0, (await log.stat()).size - start)),
          position: start,
        });
        const logged = buffer
          .toString()
          .split("\n")
          .map(parseAccessLogLine)
          .find((line) => line?.client.endsWith(`:${port}`));
        if (logged !== undefined) return logged;
      }
      return invalidInput(
        `the request was sent, but ${accessLog} does not show it: it must be this Envoy's access log, in the default format`,
      );
    } finally {
      await log.close();
    }
  } catch (error) {
    return invalidInput(
      `cannot send the request: ${messageOf(error)}; is gatewright standalone running with --access-log ${accessLog}?`,
    );
  }
}

/** Sends the request, and resolves with the client's port. */
function sendRequest(
  question: RequestQuestion,
  target: ParsedUrl,
  { host, port }: ParsedUrl,
): Promise<number | undefined> {
  const userHeaders = question.headers.map(splitHeader).filter(([name]) => name !== "content-length");
  const headers = [
    ...(userHeaders.some(([name]) => name === "host") ? [] : ["host", target.authority]),
    ...userHeaders.flat(),
  ];
  const options = {
    host,
    port,
    headers,
    method: question.method,
    // Node sends each character of the path as one byte, so we pass its UTF-8 bytes as Latin-1.
    path: Buffer.from(target.path).toString("latin1"),
    agent: false,
    signal: AbortSignal.timeout(responseTimeoutMs),
  };
  return new Promise((resolve, reject) => {
    // The peer is on this machine, and its certificate is not what is being tested.
    const request =
      target.scheme === "https"
        ? httpsRequest({ ...options, servername: serverNameOfQuestion(question, target), rejectUnauthorized: false })
        : httpRequest(options);
    const finish = () => {
      resolve(request.socket?.localPort);
      request.socket?.destroy();
    };
    request.on("error", reject).on("response", finish).on("upgrade", finish).end();
  });
}
