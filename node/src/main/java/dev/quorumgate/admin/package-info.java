/** The gRPC admin service and its command-line client. */
@NullMarked
package dev.quorumgate.admin;

import org.jspecify.annotations.NullMarked;
