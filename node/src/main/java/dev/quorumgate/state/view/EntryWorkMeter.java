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
 * <p>A command that starts within the entry's first {@link #SLICE_STEPS} may use {@link #COMMAND_STEPS} plus its
 * {@link WorkAllowance}, and is rejected if it needs more. Later commands get a reduced limit, and are deferred to a
 * later entry if they exceed it. Small pushes can therefore overtake a queue of expensive ones.
 */
public final class EntryWorkMeter {
    /**
     * The work units after which an entry admits only cheap commands, and after which a command for many groups pauses.
     */
    public static final long SLICE_STEPS = 200_000;

    public static final long COMMAND_STEPS = 700_000;

    private static final long LIGHT_COMMAND_STEPS = 5_000;
    private static final long LIGHT_COMMANDS_STEPS = 150_000;

    /**
     * The number of bytes copied, hashed or compared per work unit. Work is tracked in bytes, so that fractions of a
     * unit accumulate.
     */
    public static final long STEP_BYTES = 64;

    private static final long UNLIMITED = Long.MAX_VALUE / 2;

    private final boolean isBounded;
    private final WorkAllowance allowance;
    private long total;
    private long totalOfLightCommands;

    // State of the current command.
    private boolean isLight;
    private long spent;
    private long excused;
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
    public static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Kind kind;

        private ExceededException(Kind kind) {
            super(null, null, false, false);
            this.kind = kind;
        }

        Kind kind() {
            return kind;
        }
    }

    public EntryWorkMeter(boolean isBounded, WorkAllowance allowance) {
        this.isBounded = isBounded;
        this.allowance = allowance;
    }

    /** Returns the work units that the log entry has used so far. */
    public long steps() {
        return total / STEP_BYTES;
    }

    /**
     * Starts metering a command.
     *
     * @param pushes the number of groups that the command stores together, or 1 for any other command
     */
    public void beginCommand(int pushes) {
        if (isLight) {
            totalOfLightCommands += spent;
        }
        isLight = isBounded && steps() >= SLICE_STEPS;
        spent = 0;
        hasSeveralGroups = pushes > 1;
        allowedForRules = isLight ? 0 : allowance.rulesPerFurtherGroup() * (pushes - 1) * STEP_BYTES;
        Arrays.fill(spentByKind, 0);
        excused = 0;
        if (isLight) {
            limit = Math.min(
                    LIGHT_COMMAND_STEPS * STEP_BYTES, LIGHT_COMMANDS_STEPS * STEP_BYTES - totalOfLightCommands);
        } else {
            limit = isBounded ? COMMAND_STEPS * STEP_BYTES : UNLIMITED;
        }
        allow(allowance.perFurtherGroup() * (pushes - 1));
    }

    /**
     * Returns whether the command started late in its entry, and so has a reduced work limit. Exceeding that limit
     * defers the command instead of rejecting it.
     */
    public boolean isLight() {
        return isLight;
    }

    /**
     * Returns whether the current command has used the given number of work units, and should pause. Always false if
     * the entry's work is unbounded.
     */
    public boolean hasUsed(long steps) {
        return isBounded && spent >= steps * STEP_BYTES;
    }

    /**
     * Raises the command's work limit for a pushed family, so that a push normally reaches its size limit first.
     *
     * @param isAdded true if the family is added to a total, which requires decoding every value
     */
    public void allowFor(MetricFamily family, boolean isAdded) {
        allow(allowance.stepsFor(family, isAdded));
    }

    private void allow(long steps) {
        if (isBounded && !isLight) {
            limit = Math.min(limit + steps * STEP_BYTES, (COMMAND_STEPS + allowance.stepsMax()) * STEP_BYTES);
        }
    }

    /**
     * Exempts the work so far from the command's limit, so that the next group's result does not depend on earlier
     * groups.
     */
    public void excuseEarlierWork() {
        excused = isLight ? 0 : spent;
    }

    /**
     * Starts the next group of an atomic command. All work so far counts against the limit, because the client can send
     * fewer groups.
     */
    public void beginFurtherGroup() {
        excused = 0;
        spend(0, 0);
    }

    /**
     * Charges the current command for the given work units, plus the cost of processing {@code bytes}.
     *
     * @throws ExceededException if the command exceeds its limit
     */
    public void spend(Kind kind, long steps, long bytes) {
        long more = steps * STEP_BYTES + bytes;
        spentByKind[kind.position()] += more;
        if (spent + more - excused > limit + Math.min(spentByKind[Kind.RULES.position()], allowedForRules)) {
            // Callers charge before doing the work, so the rejected amount is not counted.
            throw new ExceededException(hasSeveralGroups ? largestKind() : kind);
        }
        spent += more;
        total += more;
    }

    public void spend(long steps, long bytes) {
        spend(Kind.GROUPS, steps, bytes);
    }

    /**
     * Charges work that may defer a command but never rejects it. Another limit, such as the group size limit, must
     * bound this work.
     */
    public void spendExcused(Kind kind, long steps, long bytes) {
        excused += isLight ? 0 : steps * STEP_BYTES + bytes;
        spend(kind, steps, bytes);
    }

    public void spendExcused(long steps, long bytes) {
        spendExcused(Kind.GROUPS, steps, bytes);
    }

    private Kind largestKind() {
        return Collections.max(List.of(Kind.values()), Comparator.comparingLong(kind -> spentByKind[kind.position()]));
    }
}
