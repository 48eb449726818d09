package dev.quorumgate.cluster.model;

import com.google.protobuf.ByteString;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The last use of no password, or of a user's old password, by one job.
 *
 * @param user the user, or {@link Grant#ANONYMOUS}
 * @param key the group of that push, or empty for the entry that covers all requests of the user, including reads
 */
public record OutdatedLogin(String user, Optional<GroupingKey> key, Instant time) {
    private static final int JOB_LENGTH_MAX = 200;

    /** Allows for the clocks of different members, and for the time that it takes to collect their lists. */
    private static final Duration RUN_MARGIN = Duration.ofSeconds(10);

    /** Returns the job's name, shortened to fit in a label or a row. */
    public String job() {
        return Utf16.truncate(key.map(GroupingKey::job).orElse(""), JOB_LENGTH_MAX);
    }

    public boolean isAnonymous() {
        return user.equals(Grant.ANONYMOUS);
    }

    /** Returns whether the same group has had a later push, which then had current credentials. */
    public boolean hasRunSince(StateView view) {
        return key.map(view.byKey()::get)
                .filter(group -> Instant.ofEpochSecond(0, group.lastRunNanos()).isAfter(time.plus(RUN_MARGIN)))
                .isPresent();
    }

    /** Returns what a later entry has in common with the entry that it replaces. */
    public List<String> id() {
        return List.of(user, job());
    }

    static OutdatedLogin fromProto(dev.quorumgate.proto.admin.NodeReport.OutdatedLogin message) {
        return new OutdatedLogin(
                message.getUser(),
                Optional.of(message.getKey())
                        .filter(key -> !key.isEmpty())
                        .map(key -> GroupingKey.decode(key.toByteArray())),
                Instant.ofEpochSecond(message.getTimeSeconds()));
    }

    dev.quorumgate.proto.admin.NodeReport.OutdatedLogin toProto() {
        return dev.quorumgate.proto.admin.NodeReport.OutdatedLogin.newBuilder()
                .setUser(user)
                .setKey(key.map(each -> ByteString.copyFrom(each.encoded())).orElse(ByteString.EMPTY))
                .setTimeSeconds(time.getEpochSecond())
                .build();
    }
}
