// Each example runs on a real nginx and, imported, on a real Envoy. The model behind --prove is compared with that nginx too.
import assert from "node:assert/strict";
import { importObjects } from "../../operator/src/migrate/import/import.ts";
import {
  differingAspects,
  type Expectation,
  formatAspects,
  formatProbe,
  type Probe,
  type ProbeOutcome,
} from "../../operator/src/migrate/import/prove/proof.ts";
import { withTestRig } from "../../operator/src/migrate/import/prove/rig.ts";
import { createTestCertificates } from "../../operator/src/migrate/import/prove/stand-ins.ts";
import { planProof, type ProofPlan } from "../../operator/src/migrate/import/prove/plan.ts";
import { envoyBinary } from "../support/envoy.ts";
import { type Example, examples, forwardedExamples, users } from "./support/examples.ts";
import { configMap, deployment, objectsOf, secret, service, toYaml, withSnippets } from "./support/ingresses.ts";
import { type Nginx, startNginx } from "./support/nginx.ts";
import {
  createWorkspace,
  gatewright,
  parseObjects,
  settings,
  usualOptions,
  type Workspace,
} from "./support/workspace.ts";

type TestCase = { readonly probe: Probe; readonly expected: Expectation };

const testCasesOf = ({ ingresses: [first], requests }: Example): readonly TestCase[] =>
  requests.map(([url, expected, extra]) => {
    const { protocol, host, pathname, search } = new URL(url, `http://${first.host}`);
    return {
      expected,
      probe: {
        scheme: protocol === "https:" ? "https" : "http",
        host,
        path: pathname + search,
        method: "GET",
        headers: {},
        address: "192.0.2.1",
        ...extra,
      },
    };
  });

/** A plain nginx cannot percent-encode the way back from a sign-in page. */
const decoded = <T extends Expectation>(outcome: T): T =>
  typeof outcome["location"] === "string"
    ? { ...outcome, location: outcome["location"].replace(/\?.*/, decodeURIComponent) }
    : outcome;

type Answers = ReadonlyMap<TestCase, ProbeOutcome | undefined>;

async function ask(testCases: readonly TestCase[], send: Nginx["send"]): Promise<Answers> {
  const outcomes = await send(testCases.map(({ probe }) => probe));
  return new Map(testCases.map((testCase, index) => [testCase, outcomes[index]]));
}

const failures = (testCases: readonly TestCase[], answers: Answers): readonly string[] =>
  testCases.flatMap((testCase) => {
    const [expected, got] = [decoded(testCase.expected), decoded(answers.get(testCase) ?? {})];
    const aspects = differingAspects(expected, got);
    return aspects.length === 0
      ? []
      : `${formatProbe(testCase.probe)}: expected ${formatAspects(expected, aspects)}, got ${formatAspects(got, aspects)}`;
  });

function describeExamples(
  title: string,
  all: readonly Example[],
  config: Readonly<Record<string, string>>,
  differences: readonly string[],
  mistakes: readonly string[],
): void {
  describe(`import: ${title}`, function () {
    this.timeout(240_000);
    const cases = all.map((example) => ({ ...example, testCases: testCasesOf(example) }));
    const plain = cases.filter(({ isBeyondNginx }) => !isBeyondNginx);
    const withoutOutages = (testCases: readonly TestCase[]) => testCases.filter(({ probe }) => !probe.outage);
    let space: Workspace;
    let nginx: Nginx;
    let [fromNginx, fromEnvoy]: [Answers, Answers] = [new Map(), new Map()];

    function planOf(text: string): Promise<ProofPlan> {
      const objects = parseObjects(text);
      return planProof(
        importObjects(objects, {
          ...usualOptions,
          decisions: new Map([["shop/vault/backend-protocol", ["unverified"]]]),
        }),
        objects,
        undefined,
      );
    }

    const others = [
      deployment(["--tcp-services-configmap=ingress-nginx/tcp", "--enable-ssl-passthrough"]),
      configMap("tcp", { 5432: "db/pg:5432" }),
      service("pg", 5432, "db"),
      secret("users", { auth: users }),
    ];
    const installation = { config, others, ingresses: plain.flatMap(({ ingresses }) => ingresses) };

    before(async () => {
      space = createWorkspace();
      const { server, authority } = await createTestCertificates();
      const certificate = {
        ...secret("certificate", { "tls.crt": server.cert, "tls.key": server.key, "ca.crt": authority }),
        type: "kubernetes.io/tls",
      };
      space.give(
        objectsOf({ config, others: [...others, certificate], ingresses: all.flatMap(({ ingresses }) => ingresses) }),
      );
      space.decide("shop/vault/backend-protocol: unverified");
      await space.report();
      nginx = await startNginx(installation, users);
      const { ports } = await planOf(space.read("in.yaml"));
      await withTestRig(
        parseObjects(space.result()),
        { envoy: await envoyBinary(), env: process.env, settings, ports },
        async ({ problems, send }) => {
          assert.deepEqual(problems, []);
          [fromNginx, fromEnvoy] = await Promise.all([
            ask(withoutOutages(plain.flatMap(({ testCases }) => testCases)), nginx.send),
            ask(
              cases.flatMap(({ testCases }) => testCases),
              (probes) => send("gatewright-ingress/nginx", probes),
            ),
          ]);
        },
      );
    });
    after(async () => {
      space.remove();
      await nginx.stop();
    });

    for (const { title: what, testCases, isBeyondNginx } of cases)
      it(`answers as nginx does: ${what}`, () => {
        assert.deepEqual(
          {
            nginx: isBeyondNginx ? [] : failures(withoutOutages(testCases), fromNginx),
            envoy: failures(testCases, fromEnvoy),
          },
          { nginx: [], envoy: [] },
        );
      });

    it("has a model that predicts the answer of nginx to every probe", async () => {
      const testCases = withoutOutages((await planOf(toYaml(objectsOf(installation)))).testCases);
      assert(testCases.length > 10 * plain.length);
      assert.deepEqual(failures(testCases, await ask(testCases, nginx.send)), []);
    });

    it("proves the result, and finds the differences that the report names", async () => {
      const { proof } = await space.report("--prove");
      assert.deepEqual([proof?.problems, proof?.mismatches], [[], []]);
      assert.deepEqual(proof?.named.map(({ difference }) => difference).toSorted(), differences.toSorted());
    });

    for (const channel of ["experimental", "standard"])
      it(`gets only warnings of the Ingresses' own mistakes from check, for the ${channel} channel`, async () => {
        await space.report("--channel", channel);
        const { code, out } = await gatewright([
          "check",
          "--complete",
          "--channel",
          channel,
          space.path("in.yaml"),
          space.path("out"),
        ]);
        const found = out.replaceAll(/^\S+ warning: \w+ (\S+ \S+): .* \[(.+)\]$/gm, "$2 $1");
        assert.deepEqual([found.trim().split("\n"), code], [mistakes, 0]);
      });
  });
}

const everywhere = ["default-certificate", "escaped-slashes", "large-headers", "normalized-path", "refused-connection"];

describeExamples(
  "examples",
  examples,
  { ...withSnippets, "http-snippet": "limit_req_zone $binary_remote_addr zone=few:1m rate=1r/s;" },
  [
    ...everywhere,
    "client-certificate",
    "cors",
    "denial-status",
    "encoded-rewrite",
    "https-redirect",
    "redirect-query",
    "wildcard-depth",
  ],
  // nginx never selects these two paths either.
  [2, 4].map((rule) => `hidden-rule shop/order--order.example--http spec.rules[${rule}].matches[0]`),
);
describeExamples(
  "examples behind a load balancer",
  forwardedExamples,
  {
    "use-forwarded-headers": "true",
    "use-gzip": "true",
    "ssl-protocols": "TLSv1.3",
    "log-format-upstream": '{"at": "$time_local", "status": $status, "by": "$remote_user"}',
  },
  [...everywhere, "forwarded-host"],
  // Without proxy-real-ip-cidr, nginx trusts every client too.
  ["forged-address shop/inside--inside.example--access spec.rbac"],
);
