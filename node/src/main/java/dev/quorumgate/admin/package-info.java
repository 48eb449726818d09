/** The admin port, and the command line that calls it. {@code docs/internals/admin.md} explains the decisions. */
@NullMarked
package dev.quorumgate.admin;

import org.jspecify.annotations.NullMarked;
