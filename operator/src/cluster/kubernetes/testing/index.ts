export { applyJsonPatch } from "./json-patch.ts";
export {
  createFakeApiServer,
  failure,
  failureOfEndingNamespace,
  type FakeApiServer,
  type FakeObject,
  type Interceptor,
} from "./fake-api-server.ts";
export { applyMergePatch, isRecord, type JsonObject } from "./merge-patch.ts";
export { createManualTime, type ManualTime } from "./manual-time.ts";
export {
  type HttpServer,
  startHttpServer,
  statusOf,
} from "./http-server.ts";
export { createRecorder } from "../../../core/lib/testing/index.ts";
export { connectPlainly } from "./connect.ts";
