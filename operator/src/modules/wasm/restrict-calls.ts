// Envoy lets any filter call any cluster, including those of its admin interface and of the operator. So we rewrite a
// wasm plugin to restrict its calls. Secret cluster names would not help, since metrics reveal them. An upstream filter
// cannot tell which extension calls, and would cost every route. Binaryen is a whole compiler, where one pass is
// enough. A rewritten plugin reaches Envoy as bytes, and the offsets in its stack traces differ from the original's.
// Only the operator's namespace may give a plugin `backendRefs`. Other plugins lack the capabilities for calls, so
// Envoy itself confines them, whatever this rewrite might miss.
//
// Native modules cannot be confined like this. `dlsym` and raw system calls bypass a list of imports. seccomp and
// Landlock apply to threads, which a module shares with Envoy, and the module could still read keys from memory.
import { addFunctions } from "./add-functions.ts";
import { block, breakIf, call, constant, functionBody, get, loadByte, notEqual, returns } from "./assembly.ts";
import { encodeInteger } from "./binary.ts";

/**
 * Limits a host function to calls for one of `targets`. The function's first two parameters are the address and length
 * of the target's name.
 */
type Restriction = {
  readonly parameters: number;
  readonly targets: readonly Uint8Array[];
  /** What Envoy returns for an unknown target. SDKs panic on other values. */
  readonly status: number;
};

const [notFound, badArgument, parseFailure] = [1, 2, 4];

/**
 * The foreign functions that a plugin may call: all but `set_envoy_filter_state`, which can select the cluster or the
 * address of a connection.
 */
const foreignFunctions =
  "clear_route_cache compress declare_property expr_create expr_delete expr_evaluate sign uncompress verify_signature";

/** A protobuf message with only field 1, in the shortest encoding. */
const encodeAsProtoField1 = (bytes: Uint8Array) =>
  Buffer.of(0x0a, ...(bytes.length < 128 ? [bytes.length] : encodeInteger(bytes.length)), ...bytes);

/**
 * Rewrites a wasm plugin so that it can call only `clusters`. Envoy itself can only allow or deny a host function as a
 * whole. Returns undefined if the plugin imports no host function that is in `capabilities` and needs restricting.
 * Throws a `ModuleFault` if the plugin cannot be read.
 */
export function restrictCalls(
  plugin: Buffer,
  clusters: readonly string[],
  capabilities: readonly string[],
): Buffer | undefined {
  const names = clusters.map((name) => Buffer.from(name));
  // The C++ SDK names a cluster by an encoded GrpcService. Accept only one with nothing but `envoy_grpc.cluster_name`:
  // its other fields can name any address and any file.
  const services = [...names, ...names.map((name) => encodeAsProtoField1(encodeAsProtoField1(name)))];
  const functions = foreignFunctions.split(" ").map((name) => Buffer.from(name));
  const restrictions = new Map(
    Object.entries<Restriction>({
      proxy_http_call: { parameters: 10, targets: names, status: badArgument },
      proxy_grpc_call: { parameters: 12, targets: services, status: parseFailure },
      proxy_grpc_stream: { parameters: 9, targets: services, status: parseFailure },
      proxy_call_foreign_function: { parameters: 6, targets: functions, status: notFound },
    }).filter(([name]) => capabilities.includes(name)),
  );
  if (restrictions.size === 0) return undefined;
  return addFunctions(plugin, ({ imports }) =>
    imports.flatMap((name, index) => {
      const restriction = restrictions.get(name);
      if (restriction === undefined) return [];
      return {
        parameters: restriction.parameters,
        results: 1,
        body: buildWrapperBody(restriction, index),
        replaces: index,
      };
    }),
  );
}

const breakUnlessEquals = (value: number) => [...constant(value), ...notEqual, ...breakIf];

/**
 * Builds the code that checks the target of a call. The permitted targets are constants in that code, which a plugin
 * cannot overwrite as it can its memory.
 */
function buildWrapperBody({ parameters, targets, status }: Restriction, hostFunction: number): Buffer {
  const checks = targets.map((target) =>
    block(
      get(1),
      breakUnlessEquals(target.length),
      ...[...target].flatMap((byte, offset) => [get(0), loadByte(offset), breakUnlessEquals(byte)]),
      ...Array.from({ length: parameters }, (_, index) => get(index)),
      call(hostFunction),
      returns,
    ),
  );
  return functionBody(0, ...checks, constant(status));
}
