/** The addresses of checks: which parts of a grouping key are generated, and how a rule matches the rest. */
@NullMarked
package dev.quorumgate.gateway.address;

import org.jspecify.annotations.NullMarked;
