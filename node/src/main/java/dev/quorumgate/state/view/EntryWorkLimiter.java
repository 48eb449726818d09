package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.WorkAllowance;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Measures and limits the work of applying one log entry, in <em>work units</em> of up to 0.1 microseconds. The count
 * determines which commands are applied, so it is part of the log format. Entries older than
 * {@link LogFormat#BOUNDED_WORK} are measured but not limited. Not thread-safe.
 *
 * <p>A command that starts within the entry's first {@link #SLICE_UNITS} may use {@link #COMMAND_UNITS} plus its
 * {@link WorkAllowance}, and is rejected if it needs more. Later commands get a reduced limit, and are deferred to a
 * later entry if they exceed it. Small pushes can therefore overtake a queue of expensive ones.
 */
public final class EntryWorkLimiter {
    /**
     * The work units after which an entry admits only cheap commands, and after which a command for many groups pauses.
     */
    public static final long SLICE_UNITS = 200_000;

    public static final long COMMAND_UNITS = 700_000;

    /** The reduced limit of one command that starts late in its entry. */
    private static final long LATE_COMMAND_UNITS = 5_000;

    /** The limit for all of an entry's late commands together. */
    private static final long ALL_LATE_COMMANDS_UNITS = 150_000;

    /**
     * The number of bytes copied, hashed or compared per work unit. Work is tracked in bytes, so that fractions of a
     * unit accumulate.
     */
    public static final long BYTES_PER_UNIT = 64;

    private static final long UNLIMITED = Long.MAX_VALUE / 2;

    private final boolean isBounded;
    private final WorkAllowance allowance;
    private long total;
    private long lateCommandsTotal;

    // State of the current command.
    private boolean hasReducedLimit;
    private long spent;
    private long exempt;
    private long limit = UNLIMITED;
    private long allowedForRules;
    private boolean hasSeveralGroups;
    private final long[] spentByKind = new long[Kind.values().length];

    /** A category of work, used to explain why a command was rejected as too expensive. */
    public enum Kind {
        GROUPS,
        RULES,
        COMPARISONS,
        TOTALS,
        SENDERS;

        @SuppressWarnings("EnumOrdinal") // an EnumMap would box a number on every update
        private int position() {
            return ordinal();
        }
    }

    /** Thrown when a command exceeds its work limit. The command's effects must be rolled back. */
    public static final class LimitExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Kind kind;

        private LimitExceededException(Kind kind) {
            super(null, null, false, false);
            this.kind = kind;
        }

        Kind kind() {
            return kind;
        }
    }

    public EntryWorkLimiter(boolean isBounded, WorkAllowance allowance) {
        this.isBounded = isBounded;
        this.allowance = allowance;
    }

    /** Returns the work units that the log entry has used so far. */
    public long unitsUsed() {
        return total / BYTES_PER_UNIT;
    }

    /**
     * Starts metering a command.
     *
     * @param pushes the number of groups that the command stores together, or 1 for any other command
     */
    public void beginCommand(int pushes) {
        if (hasReducedLimit) {
            lateCommandsTotal += spent;
        }
        hasReducedLimit = isBounded && unitsUsed() >= SLICE_UNITS;
        spent = 0;
        hasSeveralGroups = pushes > 1;
        allowedForRules = hasReducedLimit ? 0 : allowance.rulesPerFurtherGroup() * (pushes - 1) * BYTES_PER_UNIT;
        Arrays.fill(spentByKind, 0);
        exempt = 0;
        if (hasReducedLimit) {
            limit = Math.min(
                    LATE_COMMAND_UNITS * BYTES_PER_UNIT, ALL_LATE_COMMANDS_UNITS * BYTES_PER_UNIT - lateCommandsTotal);
        } else {
            limit = isBounded ? COMMAND_UNITS * BYTES_PER_UNIT : UNLIMITED;
        }
        raiseLimit(allowance.perFurtherGroup() * (pushes - 1));
    }

    /**
     * Returns whether the command started late in its entry, and so has a reduced work limit. Exceeding that limit
     * defers the command instead of rejecting it.
     */
    public boolean hasReducedLimit() {
        return hasReducedLimit;
    }

    /**
     * Returns whether the current command has used the given number of work units, and should pause. Always false if
     * the entry's work is unbounded.
     */
    public boolean hasUsedUnits(long units) {
        return isBounded && spent >= units * BYTES_PER_UNIT;
    }

    /**
     * Raises the command's work limit for a pushed family, so that a push normally reaches its size limit first.
     *
     * @param isAggregated true if the family is added to a total, which requires decoding every value
     */
    public void raiseLimitFor(MetricFamily family, boolean isAggregated) {
        raiseLimit(allowance.workUnitsFor(family, isAggregated));
    }

    private void raiseLimit(long units) {
        if (isBounded && !hasReducedLimit) {
            limit = Math.min(limit + units * BYTES_PER_UNIT, (COMMAND_UNITS + allowance.stepsMax()) * BYTES_PER_UNIT);
        }
    }

    /**
     * Exempts the work so far from the command's limit, so that the next group's result does not depend on earlier
     * groups.
     */
    public void exemptEarlierWork() {
        exempt = hasReducedLimit ? 0 : spent;
    }

    /**
     * Starts the next group of an atomic command. All work so far counts against the limit, because the client can send
     * fewer groups.
     */
    public void beginNextAtomicGroup() {
        exempt = 0;
        spend(0, 0);
    }

    /**
     * Charges the current command for the given work units, plus the cost of processing {@code bytes}.
     *
     * @throws LimitExceededException if the command exceeds its limit
     */
    public void spend(Kind kind, long units, long bytes) {
        long cost = units * BYTES_PER_UNIT + bytes;
        spentByKind[kind.position()] += cost;
        if (spent + cost - exempt > limit + Math.min(spentByKind[Kind.RULES.position()], allowedForRules)) {
            // Callers charge before doing the work, so the rejected amount is not counted.
            throw new LimitExceededException(hasSeveralGroups ? mostExpensiveKind() : kind);
        }
        spent += cost;
        total += cost;
    }

    public void spend(long units, long bytes) {
        spend(Kind.GROUPS, units, bytes);
    }

    /**
     * Charges work that may defer a command but never rejects it. Another limit, such as the group size limit, must
     * bound this work.
     */
    public void spendExempt(Kind kind, long units, long bytes) {
        exempt += hasReducedLimit ? 0 : units * BYTES_PER_UNIT + bytes;
        spend(kind, units, bytes);
    }

    public void spendExempt(long units, long bytes) {
        spendExempt(Kind.GROUPS, units, bytes);
    }

    private Kind mostExpensiveKind() {
        return Collections.max(List.of(Kind.values()), Comparator.comparingLong(kind -> spentByKind[kind.position()]));
    }
}
