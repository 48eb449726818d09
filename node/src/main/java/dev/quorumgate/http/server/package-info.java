/**
 * The web server: connections, request bodies, responses and errors. This package is independent of what the routes do.
 * Start at {@link dev.quorumgate.http.server.HttpServer}.
 */
@NullMarked
package dev.quorumgate.http.server;

import org.jspecify.annotations.NullMarked;
