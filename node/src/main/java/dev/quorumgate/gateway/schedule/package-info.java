/** Computes when a job's next run is due, from a cron expression, a fixed interval, or the history of earlier runs. */
@NullMarked
package dev.quorumgate.gateway.schedule;

import org.jspecify.annotations.NullMarked;
