/** The gRPC admin service and its command-line client. See {@code docs/internals/admin.md} for the design. */
@NullMarked
package dev.quorumgate.admin;

import org.jspecify.annotations.NullMarked;
