export { directResponseBootstrap } from "./direct-response.ts";
