/** In-process HTTP servers for tests: load balancers, proxies and stub nodes. */
@NullMarked
package dev.quorumgate.clustertests.harness.proxy;

import org.jspecify.annotations.NullMarked;
