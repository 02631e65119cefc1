export type ReadinessCheck = {
  /** What is checked, in a few words. */
  readonly name: string;
  /** Undefined if the check passes, otherwise the reason. */
  readonly problem: () => string | undefined;
};

export type Health = { readonly healthy: boolean; readonly text: string };

/** One line for each check, in the format of Kubernetes' own components. */
export function healthOf(checks: readonly ReadinessCheck[]): Health {
  const results = checks.map(({ name, problem }) => ({ name, problem: problem() }));
  const lines = results.map(({ name, problem }) => (problem === undefined ? `[+] ${name}` : `[-] ${name}: ${problem}`));
  const healthy = results.every(({ problem }) => problem === undefined);
  return { healthy, text: [...lines, healthy ? "ok" : "not ok", ""].join("\n") };
}
