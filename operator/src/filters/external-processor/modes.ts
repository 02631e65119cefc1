// Restricts `mode_override` of `ext_proc`. A server may not ask for more of a body than is configured, because the
// limits for bodies and upgrades follow from the configured modes.
import { create } from "@bufbuild/protobuf";
import {
  ProcessingMode_BodySendMode as BodyMode,
  ProcessingMode_HeaderSendMode as HeaderMode,
  type ProcessingMode,
  ProcessingModeSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/processing_mode_pb";

/** The modes of a body, ordered by how much they send to the server. */
const bodyModesByExposure: readonly BodyMode[] = [BodyMode.NONE, BodyMode.STREAMED, BodyMode.BUFFERED];

const bodyModesUpTo = (mode: BodyMode): readonly BodyMode[] =>
  bodyModesByExposure.slice(0, bodyModesByExposure.indexOf(mode) + 1);

/** The modes to which a server may switch. Empty if a body is in full duplex, where Envoy allows no switch. */
export function safeModeOverrides(configured: ProcessingMode = create(ProcessingModeSchema)): ProcessingMode[] {
  return bodyModesUpTo(configured.requestBodyMode).flatMap((requestBodyMode) =>
    bodyModesUpTo(configured.responseBodyMode).flatMap((responseBodyMode) =>
      equivalentModes(configured).map((mode) => ({ ...mode, requestBodyMode, responseBodyMode })),
    ),
  );
}

/** A mode with its defaults left out, and spelled out. A server may send either, and Envoy compares numbers. */
function equivalentModes(configured: ProcessingMode): readonly ProcessingMode[] {
  const explicit = {
    ...configured,
    responseHeaderMode: configured.responseHeaderMode || HeaderMode.SEND,
    requestTrailerMode: configured.requestTrailerMode || HeaderMode.SKIP,
    responseTrailerMode: configured.responseTrailerMode || HeaderMode.SKIP,
  };
  const hasDefaults = [
    configured.responseHeaderMode,
    configured.requestTrailerMode,
    configured.responseTrailerMode,
  ].includes(HeaderMode.DEFAULT);
  return hasDefaults ? [configured, explicit] : [configured];
}

export const isSafeModeOverride = (requested: ProcessingMode, configured: ProcessingMode | undefined): boolean =>
  bodyModesUpTo(configured?.requestBodyMode ?? BodyMode.NONE).includes(requested.requestBodyMode) &&
  bodyModesUpTo(configured?.responseBodyMode ?? BodyMode.NONE).includes(requested.responseBodyMode);
