package dev.quorumgate.cluster.model;

import dev.quorumgate.proto.admin.AlarmKind;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A problem that an operator has to solve.
 *
 * @param member name of the node that has the problem
 * @param since by the clock of the node that raised the alarm
 * @param detail what is wrong and what to do
 */
public record Alarm(Kind kind, String member, Instant since, String detail) {
    /** Where operators give a node more memory, for messages. */
    public static final String HEAP_SETTING = "the container memory limit, or -Xmx in QUORUMGATE_JAVA_OPTS";

    /** The kinds of problems. */
    public enum Kind {
        /** The disk has less free space than the reserve. */
        NOSPACE,
        /** A file of the store or a snapshot is damaged. */
        CORRUPT,
        /** The node has other data than the other members at the same log index. */
        DIVERGED,
        /** Its clock differs too much from that of the leader. */
        CLOCK_SKEW,
        /** Its disk is slow to confirm writes. */
        SLOW_DISK,
        /** Its heap is nearly full. */
        NOMEMORY,
        /** Its certificates or its web configuration were changed so that the node could not start again. */
        BAD_CONFIG,
        /** It has known no leader for much longer than an election takes. */
        NO_LEADER,
        /** It leads, and so does another member. */
        TWO_LEADERS,
        /** It cannot do its part, for example because its disk hangs. */
        IMPAIRED
    }

    /** Empty for a kind that this version does not know. */
    static Optional<Alarm> of(dev.quorumgate.proto.admin.Alarm message) {
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.name().equals(message.getKind().name()))
                .findFirst()
                .map(kind -> new Alarm(
                        kind,
                        message.getMember(),
                        Instant.ofEpochSecond(0, message.getSinceNanos()),
                        message.getDetail()));
    }

    public dev.quorumgate.proto.admin.Alarm toMessage() {
        return dev.quorumgate.proto.admin.Alarm.newBuilder()
                .setKind(AlarmKind.valueOf(kind.name()))
                .setMember(member)
                .setSinceNanos(TimeUnit.SECONDS.toNanos(since.getEpochSecond()) + since.getNano())
                .setDetail(detail)
                .build();
    }
}
