/**
 * The web server: connections, request bodies, responses and errors. Nothing here knows what the routes do. Start at
 * {@link dev.quorumgate.http.server.HttpServer}.
 */
@NullMarked
package dev.quorumgate.http.server;

import org.jspecify.annotations.NullMarked;
