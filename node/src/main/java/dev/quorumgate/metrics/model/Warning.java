package dev.quorumgate.metrics.model;

import dev.quorumgate.common.text.Reason;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A warning that a job's data was probably not handled as its sender intended. It is returned to the sender and shown
 * on the job page, but does not count as a failure.
 *
 * @param detail the affected metric name, or for a kind that {@linkplain #quotesInput quotes input}, the mistake; may
 *     be empty
 */
public record Warning(Kind kind, Reason detail) {
    private static final int SUBJECT_LENGTH_MAX = 300;

    /** The cause of a warning. The constant names are persisted in the Raft log and the store. */
    public enum Kind {
        AMBIGUOUS(
                "this process cannot be distinguished from others, so its sums may be wrong after a retry or a simultaneous start; give each process its own service.instance.id, such as a UUID, or name the metric in the rule key levels if only its last value counts"),
        FORKED(
                "a forked process has inherited this value, so it counts from the last one of its parent; create the MeterProvider after the fork, or flush before it and send deltas"),
        FELL(
                "the cumulative value has fallen, which counts as a reset unless the fall is slight. If processes share an id, as after a fork, the total is inexact: create the MeterProvider in each of them"),
        UNKNOWN_START(
                "the start of this value is unknown, so only its further gains count; send a startTimeUnixNano before the timeUnixNano"),
        FORGOTTEN(
                "the cluster had no room to remember this process, so its gains since the previous export are lost; give the nodes more memory, or send deltas"),
        OTHER_BUCKETS(
                "the total has buckets that this sender lacks, so its quantiles are estimates; that ends an hour after all senders have the same buckets"),
        NO_BUCKETS(
                "another group has this name as a summary, so only _count and _sum are kept; rename the metric, or turn the percentiles off there and delete that summary"),
        NO_SUM("a sum is missing or not finite, so _sum lacks these observations; record only finite numbers"),
        SAME_SERIES(
                "several points become one series, which has only one value; give the instruments different names or attributes"),
        LEVEL_FELL(
                "this metric keeps its last value, which has fallen; if several hosts send it, give each the resource attribute host.name, and unless it is a host metric, add host.name to resource_labels or remove the metric from the rule key levels"),
        TOO_MANY_LEVELS(
                "too many processes have a level, so the sum lacks the oldest ones; split the job with resource_labels"),
        INVALID("correct the program"),
        SETTINGS("the run counts, and valid settings still apply"),
        SHARED_START(
                "another process has the same start, as after a fork, so a value that this one has inherited counts again; create the MeterProvider after the fork, or flush before it and send deltas"),
        MOVING_START(
                "the start of this cumulative value moves, so each export adds all of it; if it does not begin again from zero, name the metric in the rule key levels"),
        DEFAULT_LEVEL(
                "by the default levels: ['system_*'], this metric keeps its last value; to add it up, rename it, or set the rule key levels"),
        NO_QUANTILES(
                "an OTLP sender has made this name a histogram, so only _count and _sum of this summary are kept; rename one of the two, or delete the metric from all groups if that sender is gone"),
        UNKNOWN_RUN(
                "this process has no unique id, so last_run treats 2.5 minutes without an export as the end of a run; give each process its own service.instance.id, such as a UUID"),
        INCOMPLETE_SUM(
                "the cluster had no room to remember the values of other processes, so this gauge's sums are too low; raise --otlp.sender-memory, or sum fewer series"),
        SCHEDULE("unless the check has another schedule, it is failing");

        private final String message;

        Kind(String message) {
            this.message = message;
        }
    }

    public Warning {
        detail = detail.truncate(SUBJECT_LENGTH_MAX);
    }

    public Warning(Kind kind, String metric) {
        this(kind, new Reason(metric));
    }

    public String subject() {
        return detail.text();
    }

    public boolean quotesInput() {
        return kind == Kind.INVALID || kind == Kind.SETTINGS || kind == Kind.SCHEDULE;
    }

    /** Merges two collections, keeping the first warning of each kind. */
    public static List<Warning> mergeByKind(Collection<Warning> earlier, Collection<Warning> later) {
        if (earlier.isEmpty() && later.isEmpty()) {
            return List.of();
        }
        Map<Kind, Warning> firstByKind = new EnumMap<>(Kind.class);
        Stream.concat(earlier.stream(), later.stream())
                .forEach(warning -> firstByKind.putIfAbsent(warning.kind, warning));
        return List.copyOf(firstByKind.values());
    }

    /** Returns the human-readable message, with the cause and the remedy. */
    public String formatMessage() {
        return detail.isEmpty() ? kind.message : subject() + (quotesInput() ? "; " : ": ") + kind.message;
    }
}
