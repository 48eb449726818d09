package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.AlarmKind;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A problem that requires operator action.
 *
 * @param member the name of the affected node
 * @param since when the alarm was raised, by the clock of the node that raised it
 * @param detail a description of the problem and its remedy
 */
public record Alarm(Kind kind, String member, Instant since, String detail) {
    /** The message fragment that tells operators how to give a node more memory. */
    public static final String HEAP_SETTING = "the container memory limit, or -Xmx in QUORUMGATE_JAVA_OPTS";

    /** The end of the description of an alarm that a restart clears. */
    public static final String RESTART_REMEDY = "; a restart applies the change";

    /** The type of problem that an alarm reports. */
    public enum Kind {
        /** The disk has less free space than {@code --storage.reserve}. */
        NOSPACE,
        /** A store file or a snapshot is corrupt. */
        CORRUPT,
        /** The node's data differs from that of the other members at the same log index. */
        DIVERGED,
        /** The node's clock differs too much from the leader's clock. */
        CLOCK_SKEW,
        /** The node's fsync latency is high. */
        SLOW_DISK,
        /** The node's heap is nearly full. */
        NOMEMORY,
        /** A change to the certificates, the web configuration or the rules file is not in effect. */
        BAD_CONFIG,
        /** The node has had no leader for much longer than an election takes. */
        NO_LEADER,
        /** Both the node and another member act as leader. */
        TWO_LEADERS,
        /** The node is degraded, for example because its disk hangs. */
        IMPAIRED,
        /** The OTLP processes that keep exporting fill the memory for senders, so new processes are rejected. */
        SENDERS_FULL
    }

    /** Converts a protobuf alarm, or returns empty if this version does not know the alarm kind. */
    static Optional<Alarm> fromProto(dev.quorumgate.proto.admin.Alarm message) {
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.name().equals(message.getKind().name()))
                .findFirst()
                .map(kind -> new Alarm(
                        kind,
                        message.getMember(),
                        Instant.ofEpochSecond(0, message.getSinceNanos()),
                        message.getDetail()));
    }

    /**
     * Returns whether the node works as before, and only needs a restart. Such an alarm must not stop a rolling
     * restart.
     */
    public boolean asksOnlyForRestart() {
        return kind == Kind.BAD_CONFIG && detail.endsWith(RESTART_REMEDY);
    }

    public dev.quorumgate.proto.admin.Alarm toProto() {
        return dev.quorumgate.proto.admin.Alarm.newBuilder()
                .setKind(AlarmKind.valueOf(kind.name()))
                .setMember(member)
                .setSinceNanos(TimeUnit.SECONDS.toNanos(since.getEpochSecond()) + since.getNano())
                .setDetail(detail)
                .build();
    }
}
