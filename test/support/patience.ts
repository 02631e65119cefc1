/**
 * How long a test waits for something that must happen. It only ends a test that hangs, so it is long: on a slow machine
 * that runs other tests too, Envoy takes half a minute to compile a wasm plugin.
 */
export const patienceMs = 60_000;
