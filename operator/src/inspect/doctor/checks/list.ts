import type { DoctorCheck } from "../cluster-facts.ts";
import { checkAuthorities } from "./authorities.ts";
import { checkBudgets } from "./budgets.ts";
import { checkCertificates } from "./certificates.ts";
import { checkCrdOwners } from "./crd-owners.ts";
import { checkEnvoys } from "./envoys.ts";
import { checkGatewayAddresses } from "./gateway-addresses.ts";
import { checkGatewayApi } from "./gateway-api.ts";
import { checkGatewayClasses } from "./gateways.ts";
import { checkGateways } from "./gateways.ts";
import { checkGuards } from "./guards.ts";
import { checkInstallerRights } from "./installer-rights.ts";
import { checkKubernetes } from "./kubernetes.ts";
import { checkLogins } from "./logins.ts";
import { checkMeshNodes } from "./mesh-nodes.ts";
import { checkMtls } from "./mtls.ts";
import { checkNetworkPlugin } from "./network-plugin.ts";
import { checkNetworkPolicies } from "./network-policies.ts";
import { checkNodeIdentity } from "./node-identity.ts";
import { checkNotes } from "./notes.ts";
import { checkOperatorRights } from "./operator-rights.ts";
import { checkLeader, checkOperator } from "./operator.ts";
import { checkOwnCrds } from "./own-crds.ts";
import { checkProduction } from "./production.ts";
import { checkPruning } from "./pruning.ts";
import { checkRateLimitService } from "./rate-limit-service.ts";
import { checkGatewayServices, checkOperatorService } from "./services.ts";
import { checkSignatures } from "./signatures.ts";
import { checkUpgrade } from "./upgrade.ts";
import { checkWebhook } from "./webhook.ts";

/** All checks, by the name that the output shows. The output lists them in this order. */
export const doctorChecks: Readonly<Record<string, DoctorCheck>> = {
  kubernetes: checkKubernetes,
  "gateway-api": checkGatewayApi,
  "crd-owners": checkCrdOwners,
  "own-crds": checkOwnCrds,
  "installer-rights": checkInstallerRights,
  operator: checkOperator,
  leader: checkLeader,
  "operator-service": checkOperatorService,
  "operator-rights": checkOperatorRights,
  authorities: checkAuthorities,
  webhook: checkWebhook,
  "gateway-classes": checkGatewayClasses,
  upgrade: checkUpgrade,
  "gateway-addresses": checkGatewayAddresses,
  gateways: checkGateways,
  "gateway-services": checkGatewayServices,
  envoys: checkEnvoys,
  certificates: checkCertificates,
  guards: checkGuards,
  pruning: checkPruning,
  budgets: checkBudgets,
  notes: checkNotes,
  logins: checkLogins,
  signatures: checkSignatures,
  "rate-limit-service": checkRateLimitService,
  "network-plugin": checkNetworkPlugin,
  "network-policies": checkNetworkPolicies,
  "mesh-nodes": checkMeshNodes,
  "node-identity": checkNodeIdentity,
  mtls: checkMtls,
  production: checkProduction,
};
