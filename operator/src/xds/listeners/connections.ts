/**
 * The idle time before the first keepalive probe. It stays below the shortest idle timeout of the large clouds' load
 * balancers, Azure's 4 minutes, even if one probe is lost.
 */
const defaultKeepaliveMs = 180_000;

/**
 * TCP keepalive after this much silence; undefined for 0. A connection ends when its peer has not responded for 4.5
 * minutes.
 */
export const tcpKeepalive = (silenceMs = defaultKeepaliveMs) =>
  silenceMs === 0 ? undefined : { keepaliveTime: silenceMs / 1000, keepaliveInterval: 30, keepaliveProbes: 9 };

/** The most that is added at random to a connection's maximum age, so that clients which connected together do not reconnect together. */
export const ageJitter = { value: 10 };
