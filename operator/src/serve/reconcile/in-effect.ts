import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { InEffect, Translation, UsableCertificate } from "../../gatewayapi/index.ts";
import { deepEqual, type Graph } from "../../core/lib/index.ts";

/** An object whose `parametersRef` names the settings of Gateways or of the mesh. */
export type SettingsOwner = { readonly kind: "GatewayClass" | "XMesh"; readonly name: string };

/** Remembers the last valid parameters of GatewayClasses and Gateways, the extensions of listeners, and certificates. */
export type InEffectMemory = InEffect & {
  /** Sets the last valid parameters of a class or an XMesh, from before the start. */
  readonly recall: (owner: SettingsOwner, config: MeshConfig) => void;
  readonly recallCertificate: (key: string, certificate: UsableCertificate) => void;
  /**
   * Returns a function that records the valid parameters; call it after each update of the graph. The graph need not
   * settle again after it.
   */
  readonly follow: (
    translation: Pick<Translation, "classes" | "xmeshes" | "gateways" | "guards" | "certificates" | "ir">,
  ) => () => void;
};

export function createInEffect(graph: Graph): InEffectMemory {
  type Of<K extends keyof InEffect> = NonNullable<ReturnType<Required<InEffect>[K]["get"]>>;
  const classes = graph.source<Of<"classes">>("classes in effect", deepEqual);
  const meshes = graph.source<Of<"meshes">>("meshes in effect", deepEqual);
  const deployments = graph.source<Of<"deployments">>("deployments in effect", deepEqual);
  const clients = graph.source<Of<"clients">>("client settings in effect", deepEqual);
  const extensions = graph.source<Of<"extensions">>("extensions in effect", deepEqual);
  const gatewayClasses = graph.source<Of<"gatewayClasses">>("classes of Gateways in effect", deepEqual);
  const certificates = graph.source<Of<"certificates">>("certificates in effect");
  const guardedGateways = graph.source<true>("requirements of guards in effect");
  return {
    guardedGateways,
    certificates,
    gatewayClasses,
    extensions,
    classes,
    meshes,
    deployments,
    clients,
    recall: ({ kind, name }, mesh) => {
      if (kind === "XMesh") meshes.set(name, mesh);
      else classes.set(name, { mesh });
    },
    recallCertificate: (key, certificate) => {
      if (certificates.get(key) === undefined) certificates.set(key, certificate);
    },
    follow: (translation) => {
      const changed = {
        classes: translation.classes.watch(),
        meshes: translation.xmeshes.watch(),
        gateways: translation.gateways.watch(),
        proxies: translation.ir.proxies.watch(),
        listeners: translation.ir.listeners.watch(),
        certificates: translation.certificates?.watch(),
        requirements: translation.guards?.requirements.watch(),
      };
      function noteCertificate(key: string): void {
        const view = translation.certificates?.get(key);
        if (view?.kind !== "usable") certificates.set(key, undefined);
        else if (view.fault === undefined) certificates.set(key, view);
      }
      function noteRequirements(): void {
        for (const key of changed.requirements?.take() ?? [])
          guardedGateways.set(key, translation.guards?.requirements.get(key)?.isOwn ? true : undefined);
      }
      return () => {
        noteRequirements();
        for (const name of changed.classes.take()) {
          const view = translation.classes.get(name);
          if (view === undefined) classes.set(name, undefined);
          else if (view.accepted) classes.set(name, view.mesh === undefined ? {} : { mesh: view.mesh });
        }
        for (const name of changed.meshes.take()) meshes.set(name, translation.xmeshes.get(name)?.config);
        for (const key of changed.gateways.take())
          if (translation.gateways.get(key) === undefined) {
            deployments.set(key, undefined);
            clients.set(key, undefined);
            gatewayClasses.set(key, undefined);
          }
        for (const key of changed.certificates?.take() ?? []) noteCertificate(key);
        for (const key of changed.listeners.take()) {
          const listener = translation.ir.listeners.get(key);
          extensions.set(key, listener && (listener.extensions ?? []));
        }
        for (const key of changed.proxies.take()) {
          const proxy = translation.ir.proxies.get(key);
          if (proxy === undefined) continue;
          deployments.set(key, proxy.deployment);
          clients.set(key, proxy.clients);
          gatewayClasses.set(key, { uid: proxy.uid, className: proxy.className });
        }
      };
    },
  };
}
