// In its reply to the headers, a server can ask for other processing modes. It may not ask for more of a body than is
// configured, because the limits for bodies and upgrades follow from the configured modes.
import { create } from "@bufbuild/protobuf";
import {
  ProcessingMode_BodySendMode as BodyMode,
  ProcessingMode_HeaderSendMode as HeaderMode,
  type ProcessingMode,
  ProcessingModeSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/processing_mode_pb";

/** The modes of a body, ordered by how much they send to the server. */
const ranks: readonly BodyMode[] = [BodyMode.NONE, BodyMode.STREAMED, BodyMode.BUFFERED];

const upTo = (mode: BodyMode): readonly BodyMode[] => ranks.slice(0, ranks.indexOf(mode) + 1);

/**
 * The modes to which a server may switch from the `stated` ones. Empty if a body is in full duplex, where Envoy allows
 * no switch.
 */
export function safeOverrides(stated: ProcessingMode = create(ProcessingModeSchema)): ProcessingMode[] {
  return upTo(stated.requestBodyMode).flatMap((requestBodyMode) =>
    upTo(stated.responseBodyMode).flatMap((responseBodyMode) =>
      spellingsOf(stated).map((mode) => ({ ...mode, requestBodyMode, responseBodyMode })),
    ),
  );
}

/**
 * The ways to write a mode: with its defaults left out, and spelled out. A server may send either, and Envoy compares
 * modes by their numbers.
 */
function spellingsOf(stated: ProcessingMode): readonly ProcessingMode[] {
  const explicit = {
    ...stated,
    responseHeaderMode: stated.responseHeaderMode || HeaderMode.SEND,
    requestTrailerMode: stated.requestTrailerMode || HeaderMode.SKIP,
    responseTrailerMode: stated.responseTrailerMode || HeaderMode.SKIP,
  };
  const hasDefaults = [stated.responseHeaderMode, stated.requestTrailerMode, stated.responseTrailerMode].includes(
    HeaderMode.DEFAULT,
  );
  return hasDefaults ? [stated, explicit] : [stated];
}

export const isSafeOverride = (wanted: ProcessingMode, stated: ProcessingMode | undefined): boolean =>
  upTo(stated?.requestBodyMode ?? BodyMode.NONE).includes(wanted.requestBodyMode) &&
  upTo(stated?.responseBodyMode ?? BodyMode.NONE).includes(wanted.responseBodyMode);
