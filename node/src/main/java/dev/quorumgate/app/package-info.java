/**
 * The program: its command line, and the assembly of a node from its parts. Start at {@link dev.quorumgate.app.Main},
 * then {@link dev.quorumgate.app.NodeAssembly}.
 */
@NullMarked
package dev.quorumgate.app;

import org.jspecify.annotations.NullMarked;
