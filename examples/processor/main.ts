// Writes the manifests for a cluster into `dist`.
import { App } from "cdk8s";
import { createShop } from "./shop.ts";

const image = process.env["IMAGE"];
if (!image) throw new Error("set IMAGE to the image of the Dockerfile");

const app = new App();
createShop(app, image);
app.synth();
