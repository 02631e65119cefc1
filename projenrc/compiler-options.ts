// The compiler's settings for all sources.
export const compilerOptions = {
  target: "es2025",
  // Node 26 lacks `Math.sumPrecise`, so not all of es2026 is allowed.
  lib: ["es2025", "es2026.array", "es2026.collection", "es2026.iterator", "esnext.disposable"],
  module: "nodenext",
  types: ["node", "mocha"],
  customConditions: ["source"],
  strict: true,
  exactOptionalPropertyTypes: true,
  noUncheckedIndexedAccess: true,
  noPropertyAccessFromIndexSignature: false,
  noImplicitOverride: true,
  noImplicitReturns: true,
  noFallthroughCasesInSwitch: true,
  noUnusedLocals: true,
  noUnusedParameters: true,
  verbatimModuleSyntax: true,
  erasableSyntaxOnly: true,
  isolatedModules: true,
  allowImportingTsExtensions: true,
  rewriteRelativeImportExtensions: true,
  skipLibCheck: true,
};
