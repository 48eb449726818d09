package dev.quorumgate.state.command;

import dev.quorumgate.state.rules.StoreLimits;

/**
 * The checks and limits that a node applies to pushes, as configured by its flags.
 *
 * @param checked true to reject pushes that conflict with other groups or with the gateway's own metrics
 */
public record PushRules(boolean checked, PushLimits push, StoreLimits store) {
    public static final PushRules CHECKED = new PushRules(true, PushLimits.UNLIMITED, StoreLimits.UNLIMITED);

    public static final PushRules UNCHECKED = new PushRules(false, PushLimits.UNLIMITED, StoreLimits.UNLIMITED);
}
