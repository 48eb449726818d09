package dev.quorumgate.gateway.rules;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.HeapBudgets.RulesBudget;

/** Thrown when rules exceed a {@link RulesBudget}. The message has no position, and names the heap that is needed. */
public final class RulesTooLargeException extends InvalidRulesException {
    public static final String REMEDY = "use fewer rules, or give all members more memory (" + Alarm.HEAP_SETTING + ")";

    private static final long serialVersionUID = 1L;

    private RulesTooLargeException(long rulesBytes, RulesBudget budget) {
        super(budget.describeShortage(rulesBytes));
    }

    public static void throwIfExceeded(long rulesBytes, RulesBudget budget) throws RulesTooLargeException {
        if (rulesBytes > budget.bytesMax()) {
            throw new RulesTooLargeException(rulesBytes, budget);
        }
    }
}
