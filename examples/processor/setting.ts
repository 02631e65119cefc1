/** Handlers read their settings when they run, so that the cdk8s app can import them without any secret. */
export function setting(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`set ${name}`);
  return value;
}
