import { systemClock } from "../../../core/lib/index.ts";
import { createFirstClass, type FirstClass } from "../first-class.ts";
import { createKeptReferences, type KeptReferences } from "../kept-references.ts";
import type { OperatorOptions } from "../options.ts";
import { createSavedCertificates, type SavedCertificates } from "../saved-certificates.ts";
import { createSavedSettings, type SavedSettings } from "../saved-settings.ts";
import type { Replica } from "./replica.ts";
import type { Writers } from "./writers.ts";

/** The parts that create the installation's class, and keep the last valid settings of classes and certificates of Gateways. */
export type Classes = {
  readonly firstClass: FirstClass;
  readonly savedSettings: SavedSettings;
  readonly savedCertificates: SavedCertificates;
  readonly references: KeptReferences;
};

export function createClassParts(options: OperatorOptions, replica: Replica, { events }: Writers): Classes {
  const { api, namespace, reconciler, election, announce } = replica;
  const common = { ...options, api, namespace, reconciler, isLeader: election.isLeader, clock: systemClock };
  const { GatewayClass, Gateway } = reconciler.store.objects;
  // The saved settings come first, so that they have followed a round when the references do.
  const savedSettings = createSavedSettings(common);
  const hadSettings = (name: string) => savedSettings.of({ kind: "GatewayClass", name }) !== undefined;
  return {
    savedSettings,
    savedCertificates: createSavedCertificates(common),
    references: createKeptReferences({ ...common, settings: savedSettings, events }),
    firstClass: createFirstClass({ ...common, classes: GatewayClass, gateways: Gateway, hadSettings, announce }),
  };
}
