/**
 * Protocol-independent handling of a push on the node that receives it. Start at
 * {@link dev.quorumgate.gateway.push.PushService}.
 */
@NullMarked
package dev.quorumgate.gateway.push;

import org.jspecify.annotations.NullMarked;
