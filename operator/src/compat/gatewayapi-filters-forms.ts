// Keeps the released import path `gatewayapi/filters/forms` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ type BoundTypedForm as StatedForm,
  /** @deprecated */ typedFormFields,
  /** @deprecated */ typedForms,
} from "../filters/index.ts";
