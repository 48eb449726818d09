/**
 * Subclasses of Jetty's connectors and connections. They rely on Jetty's protected methods, so review each class when
 * upgrading Jetty or Javalin.
 */
@NullMarked
package dev.quorumgate.http.server.jetty;

import org.jspecify.annotations.NullMarked;
