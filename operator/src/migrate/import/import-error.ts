/** The import cannot run. The message is for the user. */
export class ImportError extends Error {}
