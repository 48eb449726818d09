/** What the cluster remembers about the processes that export over OTLP, so that nothing counts twice. */
@NullMarked
package dev.quorumgate.state.senders;

import org.jspecify.annotations.NullMarked;
