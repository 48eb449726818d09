/** OTLP over HTTP and over gRPC. Both have the passwords, the TLS and the limits of pushes. */
@NullMarked
package dev.quorumgate.http.otlp;

import org.jspecify.annotations.NullMarked;
