package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.LogFormat;

/**
 * Counts the work of one log entry, and limits it. A step takes up to a tenth of a microsecond. The count decides which commands are applied, so
 * it belongs to the format of the log. Entries before {@link LogFormat#BOUNDED_WORK} are only counted. For one thread.
 *
 * <p>A command that begins while the entry has done little may use {@link #COMMAND_STEPS}, and is refused if it needs more. After that, the entry
 * admits only light commands, so that small pushes pass a queue of expensive ones. The others are deferred to a later entry.
 */
public final class EntryWork {
    /** The work after which an entry admits only light commands, and after which a command for many groups pauses. */
    public static final long SLICE_STEPS = 200_000;

    public static final long COMMAND_STEPS = 700_000;

    /** The most that a command may use in addition, because it is large itself. */
    private static final long ALLOWED_STEPS_MAX = 800_000;

    private static final long ALLOWED_FAMILY_STEPS = 30;
    private static final long BYTES_PER_ALLOWED_STEP = 16;

    private static final long LIGHT_COMMAND_STEPS = 5_000;
    private static final long LIGHT_COMMANDS_STEPS = 150_000;

    /** Bytes that are copied, hashed or compared in one step. Work is counted in bytes, so that small amounts add up. */
    public static final long STEP_BYTES = 64;

    private static final long UNLIMITED = Long.MAX_VALUE / 2;

    private final boolean isBounded;
    private long total;
    private long totalOfLightCommands;

    // These belong to the current command.
    private boolean isLight;
    private long spent;
    private long excused;
    private long limit = UNLIMITED;

    /** The command needs more work than it may use. Its effects must be taken back. */
    public static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private ExceededException() {
            super(null, null, false, false);
        }
    }

    public EntryWork(boolean isBounded) {
        this.isBounded = isBounded;
    }

    /** Returns the work of the entry so far. */
    public long steps() {
        return total / STEP_BYTES;
    }

    public void beginCommand() {
        if (isLight) {
            totalOfLightCommands += spent;
        }
        isLight = isBounded && steps() >= SLICE_STEPS;
        spent = 0;
        excused = 0;
        if (isLight) {
            limit = Math.min(
                    LIGHT_COMMAND_STEPS * STEP_BYTES, LIGHT_COMMANDS_STEPS * STEP_BYTES - totalOfLightCommands);
        } else {
            limit = isBounded ? COMMAND_STEPS * STEP_BYTES : UNLIMITED;
        }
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
        long steps = ALLOWED_FAMILY_STEPS + family.byteCount() / (isAdded ? 1 : BYTES_PER_ALLOWED_STEP);
        if (isBounded && !isLight) {
            limit = Math.min(limit + steps * STEP_BYTES, (COMMAND_STEPS + ALLOWED_STEPS_MAX) * STEP_BYTES);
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
    public void spend(long steps, long bytes) {
        long more = steps * STEP_BYTES + bytes;
        if (spent + more - excused > limit) {
            throw new ExceededException(); // before the work is done, so it is not counted
        }
        spent += more;
        total += more;
    }

    /** Like {@link #spend}, for work that is no reason to refuse a command. Another limit bounds it, such as that on the size of a group. */
    public void spendExcused(long steps, long bytes) {
        excused += isLight ? 0 : steps * STEP_BYTES + bytes;
        spend(steps, bytes);
    }
}
