export { authorizeNode } from "./authorize-node.ts";
export { certificateMethods } from "./certificate-service.ts";
export { keepSharedCertificate, type SharedCertificateOptions } from "./shared-certificate.ts";
