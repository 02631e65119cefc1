// A wasm plugin of a few hundred bytes. Envoy needs seconds for each version of one that a compiler has made.

const unsigned = (value: number): number[] => (value < 128 ? [value] : [(value & 127) | 128, ...unsigned(value >> 7)]);
const signed = (value: number): number[] => (value < 64 ? [value] : [(value & 127) | 128, ...signed(value >> 7)]);
const sized = (bytes: readonly number[]) => [...unsigned(bytes.length), ...bytes];
const vector = (items: readonly (readonly number[])[]) => [...unsigned(items.length), ...items.flat()];
const section = (id: number, items: readonly (readonly number[])[]) => [id, ...sized(vector(items))];
const name = (text: string) => sized([...Buffer.from(text)]);

// https://webassembly.github.io/spec/core/binary/instructions.html
const [i32, end, drop, leave] = [0x7f, 0x0b, 0x1a, 0x0f];
const constant = (value: number) => [0x41, ...signed(value)];
const parameter = (index: number) => [0x20, index];
const load = (address: readonly number[]) => [...address, 0x28, 2, 0];
const store = (address: readonly number[], value: readonly number[]) => [...address, ...value, 0x36, 2, 0];
const ifZero = (value: readonly number[], then: readonly number[]) => [...value, 0x45, 0x04, 0x40, ...then, end];
const typeOf = (parameters: number, hasResult: boolean) => [
  0x60,
  ...sized(Array.from({ length: parameters }, () => i32)),
  ...sized(hasResult ? [i32] : []),
];

/** The functions of https://github.com/proxy-wasm/spec that it calls, and how many parameters they have. */
const imports = {
  proxy_get_header_map_value: 5,
  proxy_replace_header_map_value: 5,
  proxy_http_call: 10,
  proxy_set_effective_context: 1,
  proxy_continue_stream: 1,
};
const call = (imported: keyof typeof imports, ...values: readonly (readonly number[])[]) => [
  ...values.flat(),
  0x10,
  Object.keys(imports).indexOf(imported),
  drop,
];

/** Addresses in its memory. `callers` has the context of each call, by the last twelve bits of its token. */
const at = { pointer: 0, length: 4, token: 8, texts: 64, callers: 1_024, received: 32_768 };
const callerOf = (token: readonly number[]) => [
  ...token,
  ...constant(4_095),
  0x71,
  ...constant(4),
  0x6c,
  ...constant(at.callers),
  0x6a,
];

function encodeHeaders(...texts: readonly string[]): Buffer {
  const sizes = Uint32Array.of(texts.length / 2, ...texts.map(({ length }) => length));
  return Buffer.concat([Buffer.from(sizes.buffer), Buffer.from(`${texts.join("\0")}\0`)]);
}

/** It sets the response header `mark`. A request with `x-plugin-calls` waits for a call to that cluster, if it may call. */
export function buildPlugin(mark: string): Buffer {
  const texts: number[] = [];
  function text(value: string | Buffer): number[] {
    const start = at.texts + texts.length;
    texts.push(...Buffer.from(value));
    return [...constant(start), ...constant(at.texts + texts.length - start)];
  }
  const [ofRequest, ofResponse, proceed, pause] = [constant(0), constant(2), constant(0), constant(1)];
  const cluster = [...load(constant(at.pointer)), ...load(constant(at.length))];
  const headers = encodeHeaders(":method", "GET", ":path", "/plugin", ":authority", "callee");
  const onRequest = [
    store(constant(at.length), constant(0)),
    call("proxy_get_header_map_value", ofRequest, text("x-plugin-calls"), constant(at.pointer), constant(at.length)),
    ifZero(load(constant(at.length)), [...proceed, leave]),
    store(constant(at.token), constant(0)),
    call("proxy_http_call", cluster, text(headers), text(""), text(""), constant(300_000), constant(at.token)),
    ifZero(load(constant(at.token)), [...proceed, leave]),
    store(callerOf(load(constant(at.token))), parameter(0)),
    pause,
  ];
  const onCallResponse = [
    call("proxy_set_effective_context", load(callerOf(parameter(1)))),
    call("proxy_continue_stream", ofRequest),
  ];
  const onResponse = [call("proxy_replace_header_map_value", ofResponse, text(mark), text("1")), proceed];
  const functions = [
    ["proxy_abi_version_0_2_1", typeOf(0, false), []],
    ["proxy_on_memory_allocate", typeOf(1, true), [constant(at.received)]],
    ["proxy_on_context_create", typeOf(2, false), []],
    ["proxy_on_request_headers", typeOf(3, true), onRequest],
    ["proxy_on_http_call_response", typeOf(5, false), onCallResponse],
    ["proxy_on_response_headers", typeOf(3, true), onResponse],
  ] as const;
  const imported = Object.entries(imports);
  const indexOf = (own: number) => imported.length + own;
  return Buffer.from([
    ...Buffer.from("\0asm\x01\0\0\0"),
    ...section(1, [...imported.map(([, count]) => typeOf(count, true)), ...functions.map(([, type]) => type)]),
    ...section(
      2,
      imported.map(([each], index) => [...name("env"), ...name(each), 0, index]),
    ),
    ...section(
      3,
      functions.map((_, own) => [indexOf(own)]),
    ),
    ...section(5, [[0, 1]]),
    ...section(7, [[...name("memory"), 2, 0], ...functions.map(([each], own) => [...name(each), 0, indexOf(own)])]),
    ...section(
      10,
      functions.map(([, , body]) => sized([0, ...body.flat(), end])),
    ),
    ...section(11, [[0, ...constant(at.texts), end, ...sized(texts)]]),
  ]);
}
