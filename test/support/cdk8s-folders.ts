// Each `Testing.app()` and `Testing.chart()` of cdk8s makes a folder that nothing removes. This removes them when the
// process exits. It watches `mkdtempSync`, since wrapping `Testing.app` would load cdk8s into every test process.
import fs from "node:fs";

const folders: string[] = [];

fs.mkdtempSync = new Proxy(fs.mkdtempSync, {
  apply(make, self, args) {
    const folder: unknown = Reflect.apply(make, self, args);
    if (String(args[0]).endsWith("cdk8s.outdir.")) folders.push(String(folder));
    return folder;
  },
});

process.once("exit", () => {
  for (const folder of folders) fs.rmSync(folder, { recursive: true, force: true });
});
