/** The HTTP handlers for pushes, pings and group deletion. Start at {@link dev.quorumgate.http.push.PushHandler}. */
@NullMarked
package dev.quorumgate.http.push;

import org.jspecify.annotations.NullMarked;
