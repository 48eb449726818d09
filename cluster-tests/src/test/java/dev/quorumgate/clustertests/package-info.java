/**
 * Black-box tests of real node processes under injected faults. {@code cluster-tests/DESIGN.md} explains how to run a
 * test and read its logs.
 */
@NullMarked
package dev.quorumgate.clustertests;

import org.jspecify.annotations.NullMarked;
