/** Tracks the processes that export over OTLP, so that no value is counted twice. */
@NullMarked
package dev.quorumgate.state.senders;

import org.jspecify.annotations.NullMarked;
