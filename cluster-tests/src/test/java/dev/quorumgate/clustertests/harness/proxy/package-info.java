/** HTTP servers inside the tests: load balancers, proxies, and stand-ins for nodes. */
@NullMarked
package dev.quorumgate.clustertests.harness.proxy;

import org.jspecify.annotations.NullMarked;
