/**
 * Node startup and shutdown: JVM warm-up, readiness notifications, graceful shutdown on request, and immediate exit
 * after a fault.
 */
@NullMarked
package dev.quorumgate.app.lifecycle;

import org.jspecify.annotations.NullMarked;
