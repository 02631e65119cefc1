import assert from "node:assert/strict";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { type GrpcCall, grpcStatus } from "./grpc/index.ts";
import { createLogService, type LogRecord } from "./log-service.ts";

const field = (number: number, ...parts: readonly Uint8Array[]) =>
  new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(Buffer.concat(parts)).finish();

const record = (path: string) =>
  field(2, field(6, field(1, Buffer.from("path")), field(2, field(1, Buffer.from(path)))));

const batch = (size: number) => field(1, field(2, ...Array.from({ length: size }, (_, index) => record(`/${index}`))));

function deliver(message: Uint8Array) {
  const service = createLogService();
  const result: { records: readonly LogRecord[]; code?: number } = { records: [] };
  service.onRecords((records) => (result.records = records));
  const ignore = () => undefined;
  const call: GrpcCall = {
    peer: () => ({ address: "unknown", certificate: undefined }),
    end: (code) => (result.code = code),
    send: ignore,
    pause: ignore,
    resume: ignore,
    cut: ignore,
  };
  for (const open of Object.values(service.methods)) open(call).onMessage(Buffer.from(message));
  return result;
}

describe("the log service", () => {
  it("reads only the last records of a large batch", () => {
    const { records, code } = deliver(batch(1_000));
    assert.deepEqual([code, records.length, records.at(-1)], [grpcStatus.ok, 100, { path: "/999" }]);
  });

  it("ends the call for any damaged batch, and rejects one that is cut off", () => {
    const whole = batch(2);
    for (let at = 1; at < whole.length; at++) {
      assert.equal(deliver(whole.subarray(0, at)).code, grpcStatus.invalidArgument);
      for (const byte of [0, 0x0b, 0x7f, 0xff]) assert.notEqual(deliver(whole.with(at, byte)).code, undefined);
    }
  });
});
