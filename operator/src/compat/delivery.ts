export * from "../serve/delivery/index.ts";
export {
  buildOf,
  type ConversionCounters,
  createConversionCounters,
  createModuleRelay,
  mirrorPrefix,
  type ModuleReference,
  type ModuleSupply,
  openEnvoyRelay,
  type Order,
  type OrderFailure,
  Probes,
  type Resolution,
  type Resolve,
  resolveModule,
  withProbes,
} from "../serve/relay/index.ts";
