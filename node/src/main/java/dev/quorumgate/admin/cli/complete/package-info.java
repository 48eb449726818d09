/** Completion scripts for shells. */
@NullMarked
package dev.quorumgate.admin.cli.complete;

import org.jspecify.annotations.NullMarked;
