/** Parses delimited protobuf. Start at {@link dev.quorumgate.metrics.parse.protobuf.ProtobufParser}. */
@NullMarked
package dev.quorumgate.metrics.parse.protobuf;

import org.jspecify.annotations.NullMarked;
