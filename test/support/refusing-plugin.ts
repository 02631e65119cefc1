// A wasm plugin that Envoy compiles at once. https://webassembly.github.io/spec/core/binary/
type Bytes = readonly number[];

/** Of two bytes, which is valid for small numbers too. */
const integer = (value: number): Bytes => [0x80 | (value & 0x7f), (value >> 7) & 0x7f];
const sized = (bytes: Bytes): Bytes => [...integer(bytes.length), ...bytes];
const text = (value: string): Bytes => sized([...Buffer.from(value)]);
const section = (id: number, ...items: readonly Bytes[]): Bytes => [id, ...sized([items.length, ...items.flat()])];

const [i32, ifThen, orElse, end, call, drop] = [0x7f, 0x04, 0x05, 0x0b, 0x10, 0x1a] as const;
const integers = (count: number): Bytes => sized(Array.from({ length: count }, () => i32));
const type = (parameters: number, results: number): Bytes => [0x60, ...integers(parameters), ...integers(results)];
const push = (...values: readonly number[]): Bytes => values.flatMap((value) => [0x41, ...integer(value)]);
const body = (...code: Bytes): Bytes => sized([0, ...code, end]);

const starts = {
  good: push(1),
  rejects: push(0),
  traps: [0x00],
  loops: [0x03, 0x40, 0x0c, 0, end, ...push(1)],
  // It rejects its configuration if it is not allowed to make the call, which is malformed.
  calls: [...push(0, 0, 0, 0, 0, 0, 0, 0, 0, 512), call, 2, ...push(2), 0x46],
};

/** Answers 401 to requests with this header, or hangs or crashes at them. */
export function refusingPlugin(
  header: string,
  start: keyof typeof starts = "good",
  onHeader: "refuses" | "hangs" | "crashes" = "refuses",
): Buffer {
  const imports = [
    "proxy_get_header_map_value",
    "proxy_send_local_response",
    ...(start === "calls" ? ["proxy_http_call"] : []),
  ];
  const hooks = [
    "proxy_abi_version_0_2_1",
    "proxy_on_memory_allocate",
    "proxy_on_context_create",
    "proxy_on_request_headers",
    "proxy_on_configure",
  ];
  const isMissing = [...push(0, 0, header.length, 512, 516), call, 0];
  const refuse = [...push(401, 0, 0, 0, 0, 0, 0, -1), call, 1, drop, ...push(1)];
  return Buffer.from([
    ...Buffer.from("\0asm\x01\0\0\0"),
    // Each function has the type with its own index.
    ...section(
      1,
      type(5, 1),
      type(8, 1),
      ...(start === "calls" ? [type(10, 1)] : []),
      type(0, 0),
      type(1, 1),
      type(2, 0),
      type(3, 1),
      type(2, 1),
    ),
    ...section(2, ...imports.map((name, at) => [...text("env"), ...text(name), 0, at])),
    ...section(3, ...hooks.map((_, at) => [imports.length + at])),
    ...section(5, [0, 1]),
    ...section(7, [...text("memory"), 2, 0], ...hooks.map((name, at) => [...text(name), 0, imports.length + at])),
    ...section(
      10,
      body(),
      body(...push(1024)),
      body(),
      body(
        ...isMissing,
        ifThen,
        i32,
        ...push(0),
        orElse,
        ...{ refuses: refuse, hangs: starts.loops, crashes: starts.traps }[onHeader],
        end,
      ),
      body(...starts[start]),
    ),
    ...section(11, [0, ...push(0), end, ...text(header)]),
  ]);
}
