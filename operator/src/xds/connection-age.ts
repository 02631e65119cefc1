/** The most that is added at random to a connection's maximum age, so that clients which connected together do not reconnect together. */
export const ageJitter = { value: 10 };
