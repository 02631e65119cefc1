import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";

/** The initializer of a message, as plain fields that can be spread. */
export type Init<Desc extends DescMessage> = Exclude<MessageInitShape<Desc>, MessageShape<Desc>>;
