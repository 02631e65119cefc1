import { browser } from "./browser.ts";
import { redact } from "./redact.ts";
import { signature } from "./signature.ts";
import { token } from "./token.ts";

/** The server and the cdk8s app both import these, so each filter fits its handler. */
export const all = { signature, browser, token, redact };
