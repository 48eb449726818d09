/**
 * Subclasses of the connectors and connections of Jetty. They use its protected methods, so check each of them when you
 * upgrade Jetty or Javalin.
 */
@NullMarked
package dev.quorumgate.http.server.jetty;

import org.jspecify.annotations.NullMarked;
