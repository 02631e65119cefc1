/** The liveness probe is tolerant, since a restart is expensive: an operator reads everything again, and a node ends its connections. */
export const probesAt = (port: string | number) =>
  ({
    readinessProbe: { httpGet: { path: "/readyz", port }, periodSeconds: 5, timeoutSeconds: 2 },
    livenessProbe: {
      httpGet: { path: "/healthz", port },
      periodSeconds: 10,
      timeoutSeconds: 5,
      failureThreshold: 6,
    },
  }) as const;
