import { Command, Option } from "commander";
import type { Io, SetExitCode } from "./io.ts";
import {
  classOption,
  collectRepeated,
  controllerOption,
  parseNamespacedName,
  rootNamespace,
  valuesOption,
} from "./options.ts";
import type { ExplainCommandOptions } from "./run-explain.ts";

export function explainCommand(io: Io, finish: SetExitCode): Command {
  return new Command("explain")
    .description("Show which route takes a request and why others do not, or what an object does.")
    .argument(
      "[question]",
      "a URL (http, https, tls, tcp, udp), a curl command or a line of the access log in quotes, or kind/[namespace/]name",
    )
    .argument("[file...]", "files or folders to read; - is standard input")
    .optionsGroup("The request:")
    .option("-X, --method <method>", "the HTTP method (default: GET)")
    .option("-H, --header <name: value>", "a header; can be repeated", collectRepeated)
    .option("--claim <name=value>", "a claim of the request's valid token or session; can be repeated", collectRepeated)
    .addOption(new Option("--grpc <package.Service/Method>", "a gRPC call").conflicts("method"))
    .option("--sni <name>", "the TLS server name (default: the URL's host)")
    .option("--from <address>", "the IP address that the connection comes from")
    .addOption(
      new Option(
        "--from-namespace <namespace>",
        "explain a mesh request, from a pod in this namespace to a Service",
      ).conflicts("gateway"),
    )
    .option("-g, --gateway <namespace/name>", "the Gateway to use, if several listen on the port", parseNamespacedName)
    .optionsGroup("Tests:")
    .option(
      "--expect <outcome>",
      "the expected result: namespace/route[/rule], Service/namespace/name, a status that Envoy returns, or none; can be repeated",
      collectRepeated,
    )
    .option("--requests <file>", "instead of a question: a file of requests and expectations, or an access log")
    .option(
      "--old <path>",
      "list the requests that these earlier manifests handle differently; can be repeated",
      collectRepeated,
    )
    .addOption(
      new Option("--send", "also send the request to gatewright standalone, and compare").conflicts([
        "requests",
        "old",
        "expect",
        "context",
        "kubeconfig",
        "live",
        "claim",
        "from",
        "fromNamespace",
      ]),
    )
    .option("--access-log <file>", "for --send: the access log that gatewright standalone writes")
    .option(
      "--send-to <address:port>",
      "for --send: where Envoy listens on loopback (default: 127.0.0.1, the URL's port)",
    )
    .optionsGroup("A cluster instead of files:")
    .option("--context <name>", "read the cluster of this kubeconfig context with your permissions")
    .option("--live", "ask the operator what the Envoys serve now; its dashboard must be enabled")
    .option("--kubeconfig <file>", "the kubeconfig; also KUBECONFIG")
    .option("--operator-namespace <namespace>", "the operator's namespace", rootNamespace)
    .optionsGroup("Options:")
    .option("-n, --namespace <namespace>", "the namespace of the object")
    .option("--all", "list all routes that do not get the request", false)
    .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json"]).default("text"))
    .addOption(valuesOption().conflicts(["context", "kubeconfig", "live"]))
    .addOption(classOption())
    .addOption(controllerOption())
    .addHelpText("after", examples)
    .action(async (first: string | undefined, rest: string[], options: ExplainCommandOptions) => {
      const { runExplain } = await import("./run-explain.ts");
      finish(await runExplain(first === undefined ? [] : [first, ...rest], options, io));
    });
}

const examples = `
Examples:
  gatewright explain http://shop.io/cart ./manifests
  gatewright explain "curl -X POST -H 'x-beta: 1' https://shop.io/api" ./manifests
  gatewright explain "$(grep REQUEST_ID access.log)"
  gatewright explain httproute/demo/shop --context staging
  gatewright explain http://shop.io/cart ./manifests --expect demo/shop/cart
  gatewright explain --requests access.log --old ./old ./manifests

Exit codes: 0 explained, 1 not as expected or changed, 2 could not run, 3 cannot say.
`;
