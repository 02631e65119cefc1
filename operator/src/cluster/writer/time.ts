/** Formats a time as Kubernetes does: RFC 3339 without fractions. */
export const formatTime = (time: Date): string => time.toISOString().replace(/\.\d+Z$/, "Z");

/** Formats a time with microseconds, as events and leases need it. */
export const formatMicroTime = (time: Date): string => time.toISOString().replace("Z", "000Z");
