import { connect } from "node:net";

/** Starts a TCP connection, and ends it at the first reply. */
export const sendSyn = (host: string, port: number, timeoutMs: number): Promise<unknown> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: timeoutMs }).on("close", resolve);
    for (const event of ["connect", "error", "timeout"]) socket.on(event, () => socket.destroy());
  });
