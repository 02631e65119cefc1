// Keeps the released import path `gatewayapi/extensions` working for existing programs. The operator does not use it.
import * as steps from "../gatewayapi/extensions/index.ts";
import { takingInEffect } from "./in-effect.ts";

export {
  /** @deprecated */ createExtensionStatuses,
  /** @deprecated */ type DeclaredModule,
  /** @deprecated */ declaredModules,
  /** @deprecated */ extensionVersionId as extensionContent,
  /** @deprecated */ type ExtensionPlans,
  /** @deprecated */ type TranslatedExtensions as Extensions,
  /** @deprecated */ parseWorkloadAndPort as siteOf,
  /** @deprecated */ missingRequirementsOf as unmetNeeds,
  /** @deprecated */ unsupportedPatches,
  /** @deprecated */ validateExtension,
  /** @deprecated */ desiredModuleFor as wantedModule,
} from "../gatewayapi/extensions/index.ts";
export {
  /** @deprecated Use `validateExtension`. */
  validateExtension as judgeExtension,
} from "../gatewayapi/extensions/index.ts";

/** @deprecated */
export const createExtensions: typeof steps.createExtensions = takingInEffect(steps.createExtensions);
