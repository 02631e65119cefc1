// What the scenarios need of a real identity provider.
import type { ChildProcessByStdio } from "node:child_process";
import { once } from "node:events";
import type { Readable } from "node:stream";
import { poll } from "../support/wait.ts";

/** Each of these characters means something in a form. */
export const clientSecret = "a+b%41/c=&d";

/** Of tokens, in seconds. */
export const usualLifetime = 300;

/** The groups of each user. All have the password `password`, and an address at example.com. */
export const users: Readonly<Record<string, readonly string[]>> = { ann: ["admins"], bob: [] };

/** It has the clients `app` and `basic` with `clientSecret`, and `public`. */
export type RealProvider = {
  readonly issuer: string;
  /** For the tokens that it issues from now on. */
  readonly setLifetime: (seconds: number) => Promise<unknown>;
  /** Lets a refresh token be used at least so often. With 1, a second use fails. */
  readonly allowUses: (count: number) => Promise<unknown>;
  readonly refreshes: () => Promise<readonly ("granted" | "refused")[]>;
  readonly forgetRefreshes: () => Promise<unknown>;
  /** The new key signs at once. */
  readonly rotateKey: () => Promise<unknown>;
  readonly close: () => Promise<void>;
};

export type Kind = {
  readonly name: string;
  readonly start: (uris: {
    readonly callbacks: readonly string[];
    readonly afterLogout: readonly string[];
  }) => Promise<RealProvider>;
  /** With them it issues refresh tokens, and the claims `email` and `groups`. */
  readonly scopes: readonly string[];
  /** On its page for the password, which has the fields `#username` and `#password`. */
  readonly selectors: { readonly form: string; readonly submit: string };
  readonly wrongSecretError: string;
};

/** Waits until a server is ready, and returns the function that ends it. `failure` begins the error if it does not start. */
export async function serving(
  child: ChildProcessByStdio<null, Readable, Readable>,
  isReady: (output: string) => boolean | Promise<boolean>,
  failure: string,
): Promise<() => Promise<void>> {
  const ended = once(child, "exit");
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
  const stop = async () => {
    child.kill();
    await ended;
  };
  try {
    await poll("it listens", async () => child.exitCode !== null || (await isReady(output)) || undefined, 720_000);
    if (child.exitCode !== null) throw new Error("it has ended");
  } catch (error) {
    await stop();
    throw new Error(`${failure}:\n${output}`, { cause: error });
  }
  return stop;
}
