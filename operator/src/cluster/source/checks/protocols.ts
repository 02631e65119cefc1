/** The protocols of ports in Services and EndpointSlices. */
export const protocols: readonly string[] = ["SCTP", "TCP", "UDP"];
