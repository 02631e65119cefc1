// Chooses the system below our layers: Debian's packages if this machine can download them, and otherwise a base image.
import { type BaseImage, pullBase } from "./base-image.ts";
import { buildDebianSystem, type DebianOptions, type DebianSystem } from "./debian/debian-layer.ts";
import { ImageError, NoDebianError } from "./image-error.ts";

export type System = DebianSystem | BaseImage;

/** Has glibc, libstdc++, libatomic and CAs, and no shell. Its own Node is unused, but `cc-debian13` lacks libatomic. */
export const defaultBase = "gcr.io/distroless/nodejs26-debian13:nonroot";

export type SystemOptions = DebianOptions & {
  /** Builds on this image, even if Debian's packages are available. */
  readonly base?: string | undefined;
  /** The host of a registry that may use plain HTTP, or any certificate. */
  readonly insecureHost?: string | undefined;
  /** Fails unless the image gets the programs of the mesh. */
  readonly needsMesh: boolean;
};

export async function findSystem(options: SystemOptions): Promise<System> {
  const { base, insecureHost, needsMesh, offline, env, report } = options;
  const pull = (name: string) => pullBase(name, { ...options, isInsecure: name.split("/")[0] === insecureHost });
  if (base !== undefined) return await pull(base);
  try {
    return await buildDebianSystem(options);
  } catch (error) {
    if (!(error instanceof NoDebianError) || offline) throw error;
    if (needsMesh) throw new ImageError(`the mesh needs Debian's packages, but ${error.message}. ${error.advice}`);
    report(`building on a base image, since ${error.message}`);
    return await pull(env["GATEWRIGHT_DEFAULT_BASE"] || defaultBase);
  }
}
