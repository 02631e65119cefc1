// Writes the manifests for a cluster into `dist`.
import { App } from "cdk8s";
import { createWebhooks } from "./webhooks.ts";

const image = process.env["IMAGE"];
if (!image) throw new Error("set IMAGE to the processor's image");

const app = new App();
createWebhooks(app, image);
app.synth();
