/**
 * The annotation with the name of the controller that created an object. It separates several operators in one cluster.
 * Release 0.1 did not write it.
 */
export const controllerAnnotation = "gatewright.dev/controller";
