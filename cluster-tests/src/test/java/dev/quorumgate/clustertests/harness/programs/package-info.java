/** Third-party programs that tests run: Prometheus, the Pushgateway, a browser and client libraries. */
@NullMarked
package dev.quorumgate.clustertests.harness.programs;

import org.jspecify.annotations.NullMarked;
