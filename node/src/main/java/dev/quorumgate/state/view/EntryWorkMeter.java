package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.WorkAllowance;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Counts the work of one log entry, and limits it. A step takes up to a tenth of a microsecond. The count decides which commands are applied, so
 * it belongs to the format of the log. Entries before {@link LogFormat#BOUNDED_WORK} are only counted. For one thread.
 *
 * <p>A command that begins while the entry has done little may use {@link #COMMAND_STEPS} and its {@link WorkAllowance}, and is refused if it needs more.
 * After that, the entry admits only light commands, so that small pushes pass a queue of expensive ones. The others are deferred to a later entry.
 */
public final class EntryWorkMeter {
    /** The work after which an entry admits only light commands, and after which a command for many groups pauses. */
    public static final long SLICE_STEPS = 200_000;

    public static final long COMMAND_STEPS = 700_000;

    private static final long LIGHT_COMMAND_STEPS = 5_000;
    private static final long LIGHT_COMMANDS_STEPS = 150_000;

    /** Bytes that are copied, hashed or compared in one step. Work is counted in bytes, so that small amounts add up. */
    public static final long STEP_BYTES = 64;

    private static final long UNLIMITED = Long.MAX_VALUE / 2;

    private final boolean isBounded;
    private final WorkAllowance allowance;
    private long total;
    private long totalOfLightCommands;

    // These belong to the current command.
    private boolean isLight;
    private long spent;
    private long excused;
    private long limit = UNLIMITED;
    private long allowedForRules;
    private boolean hasSeveralGroups;
    private final long[] spentByKind = new long[Kind.values().length];

    /** The purpose of some work. A refusal names it. */
    public enum Kind {
        GROUPS,
        RULES,
        COMPARISONS,
        TOTALS,
        SENDERS;

        @SuppressWarnings("EnumOrdinal") // an EnumMap would box a number for each piece of work
        private int position() {
            return ordinal();
        }
    }

    /** The command needs more work than it may use. Its effects must be taken back. */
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

    /** Returns the work of the entry so far. */
    public long steps() {
        return total / STEP_BYTES;
    }

    /** Begins a command that stores this number of groups together. For any other command, the number is 1. */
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

    /** Returns whether the command has only the limit of a light one. If it exceeds that, it is deferred instead of refused. */
    public boolean isLight() {
        return isLight;
    }

    /** Returns whether a command for many groups has used this number of steps, and has to pause. */
    public boolean hasUsed(long steps) {
        return isBounded && spent >= steps * STEP_BYTES;
    }

    /**
     * Raises the limit of the command for a family that it brings, so that the limit on its size usually remains the one that matters.
     *
     * @param isAdded whether the family is added to a total, for which each value is decoded
     */
    public void allowFor(MetricFamily family, boolean isAdded) {
        allow(allowance.stepsFor(family, isAdded));
    }

    private void allow(long steps) {
        if (isBounded && !isLight) {
            limit = Math.min(limit + steps * STEP_BYTES, (COMMAND_STEPS + allowance.stepsMax()) * STEP_BYTES);
        }
    }

    /** Gives the next group of the command the whole limit, so that its result does not depend on the groups before it. */
    public void excuseEarlierWork() {
        excused = isLight ? 0 : spent;
    }

    /** Continues a command that is all or nothing with a further group. All work so far counts, because the client can send fewer groups. */
    public void beginFurtherGroup() {
        excused = 0;
        spend(0, 0);
    }

    /**
     * Adds these steps, and those for this number of bytes.
     *
     * @throws ExceededException if the command exceeds its limit
     */
    public void spend(Kind kind, long steps, long bytes) {
        long more = steps * STEP_BYTES + bytes;
        spentByKind[kind.position()] += more;
        if (spent + more - excused > limit + Math.min(spentByKind[Kind.RULES.position()], allowedForRules)) {
            // This is before the work is done, so it is not counted.
            throw new ExceededException(hasSeveralGroups ? largestKind() : kind);
        }
        spent += more;
        total += more;
    }

    public void spend(long steps, long bytes) {
        spend(Kind.GROUPS, steps, bytes);
    }

    /** Like {@link #spend}, for work that is no reason to refuse a command. Another limit bounds it, such as that on the size of a group. */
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
