// What the operator, its clients and the charts agree on.

/** The ConfigMap in the operator's namespace that has its CA certificates in `ca.crt`. */
export const authorityConfigMap = "gatewright-dashboard";

/** The ServiceAccount for users who have no token. */
export const viewerAccount = "gatewright-viewer";

/** The audience of tokens for the dashboard. Such a token is useless at the API server. */
export const tokenAudience = "gatewright.dev/dashboard";

export const operatorService = "gatewright";

/** The TLS server name with which clients verify a replica. The certificate of every replica has it. */
export const operatorServerName = (namespace: string): string => `${operatorService}.${namespace}.svc`;
