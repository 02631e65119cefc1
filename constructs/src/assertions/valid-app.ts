import { Construct, type IConstruct } from "constructs";
import { describeProblem, problemsOfApp, renderApp, settingsOf } from "../findings.ts";

/** Renders the whole app that `scope` is in. Throws if it has errors that would fail its synthesis. */
export function renderValidApp(caller: string, scope: IConstruct): ReturnType<typeof renderApp> {
  if (!Construct.isConstruct(scope)) throw new TypeError(`${caller}: pass an app, or a construct in one`);
  const { root } = scope.node;
  const settings = settingsOf(root);
  let rendered: ReturnType<typeof renderApp> | undefined;
  const render = () => (rendered ??= renderApp(root, settings || {}));
  const errors = (settings === false ? [] : problemsOfApp(root, settings, render))
    .filter(({ severity }) => severity === "error")
    .map((problem) => `\n  [${problem.construct.node.path}] ${describeProblem(problem)}`);
  if (errors.length > 0) throw new Error(`${caller}: the app has errors:${errors.join("")}`);
  const app = render();
  if (app.objects.length === 0) throw new Error(`${caller}: the app has no objects; create its charts first`);
  return app;
}
