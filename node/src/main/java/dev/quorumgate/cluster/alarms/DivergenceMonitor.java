package dev.quorumgate.cluster.alarms;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Longs;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.storage.directory.DurableFile;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's state hashes with those that the voters report for the same log indexes, and raises
 * {@link Alarm.Kind#DIVERGED}. Each node judges only itself, so the check needs no leader.
 *
 * <p>If a quorum agrees on another hash, this node is <em>diverged</em>, and stops serving reads. If voters differ but
 * no quorum agrees, nobody knows which data is right, so the node only raises the alarm.
 *
 * <p>A diverged node's hashes count towards no quorum, not even in its own check, and a file keeps the verdict across
 * restarts. Otherwise, the failure of another member would put wrong data back into service. Not thread-safe.
 */
public final class DivergenceMonitor {
    private static final Logger logger = LoggerFactory.getLogger(DivergenceMonitor.class);

    /**
     * The time for a quorum to settle a difference. Under load, its reports take a few polls to share a later index.
     */
    static final Duration DISPUTE_DELAY = Duration.ofSeconds(10);

    private final NodeId self;
    private final Path file;
    private final AlarmRegistry alarms;
    private final Consumer<Optional<String>> listener;
    private final LongSupplier nanoTime;

    /** The latest index at which a quorum has agreed. Hashes at earlier indexes say nothing about the current data. */
    private long decidedIndex = -1;

    private boolean isDiverged;
    private Optional<Dispute> dispute = Optional.empty();

    /** A difference from other voters that no quorum has settled. */
    private record Dispute(long index, List<String> members, long sinceNanos) {}

    /**
     * Creates the monitor, and restores the verdict of an earlier run.
     *
     * @param file exists while this node is diverged, and contains the log index of the difference
     * @param listener receives why this node must not serve its data, or empty when it may again
     */
    public DivergenceMonitor(
            NodeId self, Path file, AlarmRegistry alarms, Consumer<Optional<String>> listener, LongSupplier nanoTime)
            throws IOException {
        this.self = self;
        this.file = file;
        this.alarms = alarms;
        this.listener = listener;
        this.nanoTime = nanoTime;
        if (Files.exists(file)) {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
            long index = Objects.requireNonNullElse(Longs.tryParse(content), 0L);
            decidedIndex = index - 1;
            markDiverged(index);
        }
    }

    /** Compares this node's hashes, by log index, with the other members' latest reports. */
    public void check(NavigableMap<Long, Long> hashes, ClusterConfiguration members, List<MemberStatus> others) {
        List<NodeReport> voters = others.stream()
                .filter(MemberStatus::isVoter)
                .flatMap(voter -> voter.recentReport().stream())
                .filter(report -> !report.isDiverged())
                .toList();
        int quorum = QuorumSafety.quorumSizeOf(members.voters().size());
        for (Map.Entry<Long, Long> own :
                hashes.tailMap(decidedIndex, false).descendingMap().entrySet()) {
            Multiset<Long> votes = HashMultiset.create();
            voters.forEach(voter -> voter.stateHashAt(own.getKey()).ifPresent(votes::add));
            if (members.isVoter(self) && !isDiverged) {
                votes.add(own.getValue());
            }
            if (votes.entrySet().stream().anyMatch(vote -> vote.getCount() >= quorum)) {
                decide(own.getKey(), votes.count(own.getValue()) >= quorum);
                break;
            }
            dispute = dispute.or(() -> findDispute(own.getKey(), own.getValue(), voters));
        }
        if (!isDiverged) {
            dispute.filter(each -> nanoTime.getAsLong() - each.sinceNanos >= DISPUTE_DELAY.toNanos())
                    .ifPresentOrElse(this::raiseDispute, () -> alarms.clear(Alarm.Kind.DIVERGED, self.name()));
        }
    }

    private Optional<Dispute> findDispute(long index, long hash, List<NodeReport> voters) {
        List<String> differing = voters.stream()
                .filter(voter ->
                        voter.stateHashAt(index).filter(other -> other != hash).isPresent())
                .map(voter -> voter.self().name())
                .toList();
        return differing.isEmpty()
                ? Optional.empty()
                : Optional.of(new Dispute(index, differing, nanoTime.getAsLong()));
    }

    private void decide(long index, boolean matchesQuorum) {
        decidedIndex = index;
        dispute = dispute.filter(each -> each.index > index);
        try {
            if (!matchesQuorum && !isDiverged) {
                markDiverged(index); // first, because the disk may hang
                DurableFile.replace(file, (index + "\n").getBytes(StandardCharsets.US_ASCII));
            } else if (matchesQuorum && isDiverged) {
                isDiverged = false;
                listener.accept(Optional.empty());
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            logger.warn("cannot update '{}': {}", file, e.toString());
        }
    }

    private void markDiverged(long index) {
        isDiverged = true;
        String difference = "data differs from that of a quorum at log index " + index;
        String reason = "this node serves no reads, because its " + difference;
        listener.accept(Optional.of(reason));
        logger.error(reason); // the alarm is logged only if it is new
        alarms.raise(
                Alarm.Kind.DIVERGED,
                self.name(),
                "its " + difference
                        + ", so it serves no reads. Stop it, and keep a copy of its data directory, which may hold"
                        + " pushes that the others lack. Then start it with an empty one, and run:"
                        + " quorumgate member replace " + self.name());
    }

    private void raiseDispute(Dispute unsettled) {
        alarms.raise(
                Alarm.Kind.DIVERGED,
                self.name(),
                "its data differs from that of " + String.join(", ", unsettled.members) + " at log index "
                        + unsettled.index
                        + ", and no quorum agrees, so it keeps serving. A member that catches up copies the"
                        + " leader, so first make sure that the leader's data is right: quorumgate verify");
    }
}
