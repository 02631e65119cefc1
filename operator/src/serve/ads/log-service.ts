import { fieldsAt, stringFieldAt } from "./encoded-fields.ts";
import { type CallHandlers, frameMessage, type GrpcCall, type GrpcPeer, grpcStatus } from "./grpc/index.ts";

/** The attributes of a line of an access log. */
export type LogRecord = Readonly<Record<string, string>>;

export type LogService = {
  /** The gRPC methods of this service, which go into the `methods` of the xDS server. */
  readonly methods: Readonly<Record<string, (call: GrpcCall) => CallHandlers>>;
  readonly onRecords: (listener: (records: readonly LogRecord[], peer: GrpcPeer) => void) => void;
};

/** Only this many records at the end of a batch are read, so that a flood of log lines costs little. */
const maxRecords = 100;

/** Receives the access logs that Envoys send by OTLP. */
export function createLogService(): LogService {
  const listeners: Parameters<LogService["onRecords"]>[0][] = [];
  const receive = (call: GrpcCall): CallHandlers => ({
    onMessage: (message) => {
      const records = decodeRecords(message);
      if (records === undefined) return call.end(grpcStatus.invalidArgument, "malformed log records");
      for (const listener of listeners) listener(records, call.peer());
      call.send(frameMessage(Buffer.alloc(0)), () => undefined);
      call.end(grpcStatus.ok, "");
    },
    onEnd: () => undefined,
  });
  return {
    methods: { "/opentelemetry.proto.collector.logs.v1.LogsService/Export": receive },
    onRecords: (listener) => void listeners.push(listener),
  };
}

/** https://github.com/open-telemetry/opentelemetry-proto/blob/v1.7.0/opentelemetry/proto/logs/v1/logs.proto */
const fieldNumbers = { resourceLogs: 1, scopeLogs: 2, logRecords: 2, attributes: 6, key: 1, value: 2, stringValue: 1 };

function decodeRecords(request: Uint8Array): readonly LogRecord[] | undefined {
  try {
    return [...fieldsAt(request, fieldNumbers.resourceLogs, fieldNumbers.scopeLogs, fieldNumbers.logRecords)]
      .slice(-maxRecords)
      .map((record) =>
        Object.fromEntries(
          fieldsAt(record, fieldNumbers.attributes).map((pair) => [
            stringFieldAt(pair, fieldNumbers.key),
            stringFieldAt(pair, fieldNumbers.value, fieldNumbers.stringValue),
          ]),
        ),
      );
  } catch {
    return undefined;
  }
}
