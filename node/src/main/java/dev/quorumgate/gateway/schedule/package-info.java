/** When a run is due: by a cron expression, by an interval, or by what the earlier runs show. */
@NullMarked
package dev.quorumgate.gateway.schedule;

import org.jspecify.annotations.NullMarked;
