import type { AgentSettings } from "./agent.ts";
import type { ServiceContext } from "./service.ts";

export type InfraSettings = {
  /** The name of the controller that owns the objects. */
  readonly controllerName: string;
  /**
   * Files for Envoy's startup by name: `bootstrap.json`, which satisfies `bootstrapRequirementsOf(proxy)`, and the
   * files that it refers to.
   */
  readonly files: Readonly<Record<string, string>>;
  /**
   * Further files of the ConfigMap, in base64. Envoy opens them while it runs, so changing them does not replace the
   * pods.
   */
  readonly binaryFiles?: Readonly<Record<string, string>>;
  /** Labels for all objects and pods. Any other label of the same key takes precedence. */
  readonly commonLabels?: Readonly<Record<string, string>> | undefined;
  readonly services?: ServiceContext;
  /** `data` of the proxy's Secret: `ca.crt`, `tls.crt` and `tls.key` in base64. */
  readonly identity: Readonly<Record<string, string>>;
  /** Envoy's image if MeshConfig names none. */
  readonly image?: string;
  /** Set if the platform assigns a user ID to each pod, and rejects pods that set one. */
  readonly assignsUsers?: boolean;
  /** The settings of the agent beside Envoy. Undefined if the pods have none. */
  readonly agent?: AgentSettings;
};
