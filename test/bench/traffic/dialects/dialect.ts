import type { ExtensionRef, KubernetesObject } from "../../cluster/objects.ts";
import type { Session } from "../../cluster/session.ts";

/** What turns a feature on for one route. */
export type Setup = {
  readonly objects?: readonly KubernetesObject[];
  /** The rule's reference, unless an object targets the route. */
  readonly extension?: ExtensionRef;
  /** Replaces the parameters of the class. */
  readonly parameters?: KubernetesObject;
};

/** How a user asks one implementation for the features that are measured. Each function gets the name of the route. */
export type Dialect = {
  readonly jwt: (route: string) => Setup;
  readonly oidc: (route: string, isProtected: boolean) => Setup;
  readonly globalRateLimit: (route: string) => Setup;
  readonly externalProcessor: (route: string) => Setup;
  readonly routeMetrics: (route: string, onlyErrors: boolean) => Setup;
  /** Counts only the errors of backends. An implementation without such a setting keeps its defaults. */
  readonly onlyErrors?: Setup;
  /** A login for all routes of the Gateway, which lets requests for `openPath` of the route `open` pass. */
  readonly gatewayLogin: (open: string) => readonly KubernetesObject[];
  readonly tracing: (route: string) => Setup;
  /** Where it looks for the rate limit service, and the settings with which it deploys one. */
  readonly rateLimitService: (session: Pick<Session, "bed">) => Promise<{
    readonly service: { readonly namespace: string; readonly name: string; readonly portName: string };
    readonly environment: Readonly<Record<string, string>>;
  }>;
  /** Settings of the control plane that only these features need. */
  readonly settings?: object;
  /** Give it the protections that Gatewright has by default. */
  readonly protections?: readonly KubernetesObject[];
};

export const issuer = "https://id.example.com";
export const clientId = "app";
export const callbackPath = "/oauth2/callback";
export const openPath = "/healthz";

/** The Services of ../servers.ts, and the Secret of the client. The collector is in the namespace of the class's parameters. */
export const identityProvider = { name: "id", port: 80 } as const;
export const processor = { name: "processor", port: 80 } as const;
export const collector = { name: "collector", port: 80 } as const;
export const clientSecret = { name: "client" } as const;

/** No measurement reaches them. */
export const requestsPerDay = 1_000_000_000;
export const serverTimeout = "5s";
