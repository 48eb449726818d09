/**
 * Checks that a real node starts each of its components, and that each CLI command has its effect. The tests in
 * {@code node} assemble components themselves, so they still pass if the product never starts one.
 *
 * <p>CI must run these tests, so none is long. Each observes one effect with as few processes as possible, and leaves
 * the details to other packages.
 */
@NullMarked
package dev.quorumgate.clustertests.wiring;

import org.jspecify.annotations.NullMarked;
