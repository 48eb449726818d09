/**
 * Receives OTLP exports over HTTP and gRPC. Both transports use the same authentication, TLS settings and limits as
 * pushes.
 */
@NullMarked
package dev.quorumgate.http.otlp;

import org.jspecify.annotations.NullMarked;
