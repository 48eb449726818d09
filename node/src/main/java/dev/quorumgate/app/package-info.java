/**
 * The program's entry point, and the assembly of a node from its components. Start reading at
 * {@link dev.quorumgate.app.Main}, then {@link dev.quorumgate.app.NodeAssembly}.
 */
@NullMarked
package dev.quorumgate.app;

import org.jspecify.annotations.NullMarked;
