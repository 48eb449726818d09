/** Backward compatibility tests, which compare the HTTP API, CLI and metrics with those of earlier builds. */
@NullMarked
package dev.quorumgate.clustertests.promises;

import org.jspecify.annotations.NullMarked;
