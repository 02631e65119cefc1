export {
  /** @deprecated */ type StatedForm,
  /** @deprecated */ typedFormFields,
  /** @deprecated */ typedForms,
} from "../filters/index.ts";
