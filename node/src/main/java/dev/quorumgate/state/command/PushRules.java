package dev.quorumgate.state.command;

import dev.quorumgate.state.rules.StoreLimits;

/**
 * The rules of a node for pushes, from its flags.
 *
 * @param checked whether to refuse pushes that contradict the metrics of the gateway or other groups
 */
public record PushRules(boolean checked, PushLimits push, StoreLimits store) {
    public static final PushRules CHECKED = new PushRules(true, PushLimits.UNLIMITED, StoreLimits.UNLIMITED);

    public static final PushRules UNCHECKED = new PushRules(false, PushLimits.UNLIMITED, StoreLimits.UNLIMITED);
}
