import { type FilterCases, goodCasesOf, refusedCasesOf } from "./case.ts";

const key = {
  kty: "EC",
  crv: "P-256",
  kid: "a",
  x: "vOy9FPiyTAtzvcUtpY-UHnpAAZWJC4l62NxyYzmF2M0",
  y: "6W4mxEVOPflJJZfEdPGimuY0sBohtuo6TwS-fubUALU",
};
const provider = { issuer: "https://id.example.com", localJwks: { inlineString: JSON.stringify({ keys: [key] }) } };
const requires = (requirement: object) => ({
  providers: { main: provider },
  rules: [{ match: { prefix: "/" }, requires: requirement }],
});
const main = requires({ providerName: "main" });
const of = (more: object) => ({ ...main, providers: { main: { ...provider, ...more } } });

export const jwtCases: FilterCases = {
  good: goodCasesOf("jwt_authn", "jwt_authn.v3.JwtAuthentication", {
    "a provider": main,
    "claims in headers": of({
      audiences: ["shop"],
      forward: true,
      fromHeaders: [{ name: "x-token", valuePrefix: "jwt " }],
      claimToHeaders: [{ headerName: "x-user", claimName: "sub" }],
      payloadInMetadata: "claims",
    }),
    "one of several": requires({
      requiresAny: { requirements: [{ providerAndAudiences: { providerName: "main" } }, { allowMissing: {} }] },
    }),
    "a named requirement": {
      providers: { main: provider },
      requirementMap: { all: { providerName: "main" } },
      rules: [{ match: { prefix: "/" }, requirementName: "all" }],
    },
  }),
  refused: refusedCasesOf("jwt_authn", "jwt_authn.v3.JwtAuthentication", {
    "a provider that is not there": [requires({ providerName: "other" }), ".rules[0].requires.providerName"],
    "a provider that is not there among others": [
      requires({ requiresAny: { requirements: [{ providerName: "main" }, { providerName: "other" }] } }),
      ".rules[0].requires.requiresAny.requirements[1].providerName",
    ],
    "a requirement that is not there": [
      { providers: { main: provider }, rules: [{ match: { prefix: "/" }, requirementName: "all" }] },
      ".rules[0].requirementName",
    ],
  }),
};
