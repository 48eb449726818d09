/** What users of a Pushgateway rely on, shown with real clients, a real Prometheus and a real Pushgateway. */
@NullMarked
package dev.quorumgate.clustertests.compatibility;

import org.jspecify.annotations.NullMarked;
