/** Reads the groups in a Prometheus Pushgateway's persistence file. Quorumgate never writes this file. */
@NullMarked
package dev.quorumgate.storage.pushgateway;

import org.jspecify.annotations.NullMarked;
