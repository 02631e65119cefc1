/** One way to reach an application. */
export type Way = {
  readonly origin: string;
  /** Differs for each run of a check, since runs share their server. */
  readonly id: string;
  /** The file with the Gateway's certificate. */
  readonly authority: string;
  /** Runs a client in an empty folder, and returns its output. It gets ORIGIN, ID and LOGIN, and trusts the certificate. */
  readonly run: (command: readonly string[], environment?: NodeJS.ProcessEnv) => Promise<string>;
};

export type Machine = {
  readonly folder: string;
  /** The port of loopback on which the application must listen. */
  readonly port: number;
  /** Starts a server, and waits until it answers on the port. */
  readonly serve: (command: readonly string[], environment?: NodeJS.ProcessEnv) => Promise<void>;
};

export type Check = (way: Way) => Promise<unknown>;

export type Application = {
  /** The first cell of its row in the manual. */
  readonly name: string;
  /** Installs and starts it. */
  readonly start: (machine: Machine) => Promise<void>;
  readonly appProtocol?: string;
  readonly checks: Readonly<Record<string, Check>>;
  /** The checks that must fail behind a route without any setting. */
  readonly failsBehindPlainRoute?: readonly string[];
  /** What the manual tells users to add to the example, and the same as merge patches of specs, by `Kind/name`. */
  readonly cure?: { readonly text: string; readonly patches?: Readonly<Record<string, object>> };
};

/** The example's user. */
export const user = { username: "admin", password: "secret" };
export const authorization = `Basic ${btoa(`${user.username}:${user.password}`)}`;

export const withoutLogin = { "HTTPFilter/login": { except: [{ routes: [{ name: "app" }] }] } };
