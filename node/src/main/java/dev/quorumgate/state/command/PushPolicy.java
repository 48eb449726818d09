package dev.quorumgate.state.command;

import dev.quorumgate.state.rules.StoreLimits;

/**
 * The checks and limits that a node applies to pushes, as configured by its flags.
 *
 * @param checked true to reject pushes that conflict with other groups or with the gateway's own metrics
 */
public record PushPolicy(boolean checked, PushLimits pushLimits, StoreLimits storeLimits) {
    public static final PushPolicy CHECKED = new PushPolicy(true, PushLimits.UNLIMITED, StoreLimits.UNLIMITED);

    public static final PushPolicy UNCHECKED = new PushPolicy(false, PushLimits.UNLIMITED, StoreLimits.UNLIMITED);
}
