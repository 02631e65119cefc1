export { type StatedForm, typedFormFields, typedForms } from "../filters/index.ts";
