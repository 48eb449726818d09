package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.state.command.TableRoom;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The cluster of this node. Thread-safe. */
public interface ClusterPeers {
    /** Whether this node leads, as far as it knows. */
    boolean leads();

    /** The leader according to this node, which may be the node itself. */
    Optional<Member> leader();

    /** Whether this node is drained and should not lead. */
    boolean isDrained();

    /** Whether this node has stepped aside, and so has no use for a leader. */
    boolean isAside();

    long term();

    /** The voters, including this node if it is one. */
    List<Member> voters();

    /** All members, including this node if it is one. */
    List<Member> members();

    /** The highest log format of the entries that this node has applied. */
    int recordedFormat();

    /** Appends an entry if all members read a higher format than the recorded one. */
    void recordFormat();

    /** Transfers leadership to another voter. Completes when that is done, and fails otherwise. */
    CompletableFuture<?> transferLeadership(NodeId next, Duration timeout);

    /**
     * Asks another member for its report, and tells it whether pushes are refused. A member that has just returned hears it
     * as soon as it listens.
     *
     * @param term 0 if this node does not lead; the member then ignores the information on pushes
     * @return completes exceptionally if it does not answer in time
     */
    CompletableFuture<NodeReport> ask(Member member, boolean pushesRefused, long term, Duration timeout);

    /** The room for the tables in the latest entry. */
    TableRoom tableRoom();
}
