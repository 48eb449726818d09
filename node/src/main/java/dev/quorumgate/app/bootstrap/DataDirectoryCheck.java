package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RejoinInstructions;
import dev.quorumgate.cluster.raft.logfile.RaftDirectory;
import dev.quorumgate.cluster.raft.logfile.StoredConfiguration;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.storage.directory.BootstrapIds;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.NodeId;
import dev.quorumgate.storage.directory.ServeCommandLine;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a data directory belongs to the node that the flags describe, and writes the identity file of a new
 * directory.
 */
public final class DataDirectoryCheck {
    private static final Logger logger = LoggerFactory.getLogger(DataDirectoryCheck.class);

    private static final String ALONE = "";

    private DataDirectoryCheck() {}

    /**
     * Validates and returns the data directory's identity, and persists the identity if it is new or has changed.
     *
     * @throws IOException if the directory belongs to another node, which the message names
     * @throws MemberRemovedException if the node was removed from its cluster
     */
    public static DataDirectory.Identity of(DataDirectory directory, NodeConfig.Cluster flags) throws IOException {
        DataDirectory.Identity identity = dryRun(directory, flags);
        if (!directory.identity().equals(Optional.of(identity))) {
            directory.mark(identity);
        }
        return identity;
    }

    /** Validates and returns the data directory's identity like {@link #of}, but writes nothing. */
    public static DataDirectory.Identity dryRun(DataDirectory directory, NodeConfig.Cluster flags) throws IOException {
        Optional<DataDirectory.Identity> known = directory.identity();
        if (known.isPresent() && known.get().state() == DataDirectory.Identity.State.REMOVED) {
            throw new MemberRemovedException(
                    known.get().removedBecause().orElse("this node was removed from its cluster"));
        }
        if (known.isEmpty() || isUnused(known.get(), flags)) {
            // Keep the directory's incarnation ID, because other members may know it from an abandoned bootstrap.
            String incarnation = known.map(DataDirectory.Identity::incarnation)
                    .orElseGet(() -> UUID.randomUUID().toString());
            return fresh(flags, incarnation);
        }
        check(directory, known.get(), flags);
        requireVoteAndLog(directory, known.get());
        return moved(directory, known.get(), flags);
    }

    /**
     * Returns whether the identity is left over from an abandoned first startup with different flags. Never true for a
     * restored directory, which has data.
     */
    private static boolean isUnused(DataDirectory.Identity known, NodeConfig.Cluster flags) {
        if (known.origin() == DataDirectory.Identity.Origin.JOINED) {
            return known.clusterId().isEmpty()
                    && (flags.join().isEmpty()
                            || !known.node().equals(flags.self().name()));
        }
        return !known.founded()
                && known.origin() == DataDirectory.Identity.Origin.FOUNDED
                && (!known.node().equals(flags.self().name())
                        || !known.initialMembers().equals(listed(flags)));
    }

    private static DataDirectory.Identity fresh(NodeConfig.Cluster flags, String incarnation) {
        if (!flags.join().isEmpty()) {
            String name = flags.self().name();
            return DataDirectory.Identity.joining(name, incarnation, freshId(flags), announced(flags));
        }
        // The ID derived from the member list is only for the handshake, after which the members derive the final
        // cluster ID.
        String clusterId = flags.isAlone() ? UUID.randomUUID().toString() : BootstrapIds.ofList(listed(flags));
        DataDirectory.Identity fresh =
                DataDirectory.Identity.fresh(flags.self().name(), clusterId, incarnation, listed(flags));
        return flags.isAlone() ? fresh.founding() : fresh;
    }

    private static void check(DataDirectory directory, DataDirectory.Identity known, NodeConfig.Cluster flags)
            throws IOException {
        String owner = "data directory '" + directory.path() + "' belongs to node '" + known.node() + "' ";
        boolean isFounder = known.id().suffix().isEmpty();
        boolean beganAlone = known.initialMembers().equals(ALONE);
        // Check the member list before the node name, which is derived from the list.
        if (isFounder && beganAlone && flags.join().isEmpty() && !flags.isAlone()) {
            throw new IOException(owner + "of a single-node cluster, not of '" + listed(flags)
                    + "'; start it without --cluster.initial-members, or give it another --storage.path"
                    + adviceToEmpty(directory, known) + lastStart(directory));
        }
        if (!known.node().equals(flags.self().name())) {
            throw new IOException(owner + "but this node was started as '"
                    + flags.self().name() + "'; start it with --cluster.node-id=" + known.node()
                    + ", or give it its own --storage.path"
                    + adviceToEmpty(directory, known)
                    + lastStart(directory));
        }
        if (known.isJoining() && flags.join().isEmpty()) {
            throw new IOException(owner + "which is waiting to be added to cluster " + known.clusterId()
                    + "; start it with --cluster.join, or give it an empty --storage.path" + lastStart(directory));
        }
        if (!flags.join().isEmpty() || !isFounder) {
            return; // the Raft log defines the membership
        }
        if (!beganAlone && flags.isAlone()) {
            throw new IOException(owner + "of a cluster; start it with --cluster.initial-members="
                    + known.initialMembers() + lastStart(directory));
        }
        if (!known.initialMembers().equals(listed(flags))) {
            if (!known.founded()) {
                throw new IOException(owner
                        + "and was restored from a backup for a specific member list; start it with --cluster.initial-members="
                        + known.initialMembers()
                        + ", or restore the backup into another directory with different --members");
            }
            logger.warn(
                    "--cluster.initial-members differs from the members that the cluster started with ({});"
                            + " the membership stored in the data directory is used instead",
                    known.initialMembers());
        }
    }

    /**
     * Returns advice to empty the data directory, but only for a single node. A cluster member's directory may hold the
     * last copy of a push.
     */
    private static String adviceToEmpty(DataDirectory directory, DataDirectory.Identity known) throws IOException {
        boolean isSingleNode = known.beganAlone()
                && StoredConfiguration.read(directory.path(), known.clusterId())
                        .map(members -> members.all().size() == 1)
                        .orElse(!known.isUsed());
        return isSingleNode ? ", or empty the directory if you do not need its data" : "";
    }

    private static String lastStart(DataDirectory directory) throws IOException {
        ServeCommandLine last = directory.lastStart();
        return last.flags().isEmpty() ? "" : ". It was last started by: " + last;
    }

    /**
     * Checks that a used data directory still has its Raft vote and log. Ratis would recreate missing files, and the
     * node could then vote twice or start without its data.
     */
    private static void requireVoteAndLog(DataDirectory directory, DataDirectory.Identity known) throws IOException {
        RaftDirectory raft = RaftDirectory.of(directory.path(), known.clusterId());
        if (!known.isUsed() && !(known.founded() && raft.showsUse())) {
            return;
        }
        Optional<String> missing = raft.missing(known.isUsed());
        if (missing.isPresent()) {
            String replacing = "replace this member: " + RejoinInstructions.steps(known.node());
            throw new IOException("data directory '" + directory.path() + "' of node '" + known.node()
                    + "' has been used before, but lacks " + missing.get()
                    + ". If it was moved away, put it back. If it is lost"
                    + (known.beganAlone()
                            ? " and the cluster has other members, " + replacing
                                    + ". If this was the only node, restore a backup to an empty directory (quorumgate backup restore),"
                                    + " or start without data in an empty --storage.path"
                            : ", " + replacing));
        }
    }

    /**
     * Returns the identity to use, with a new Raft ID if the node's addresses have changed, because Raft binds an ID to
     * its address permanently.
     */
    private static DataDirectory.Identity moved(
            DataDirectory directory, DataDirectory.Identity known, NodeConfig.Cluster flags) throws IOException {
        Optional<ClusterConfiguration> members = StoredConfiguration.read(directory.path(), known.clusterId());
        Optional<Member> before = members.flatMap(all -> all.all().stream()
                .filter(member -> member.id().equals(known.id()))
                .findFirst());
        Member now =
                new Member(known.id(), flags.self().raftAddress(), flags.self().adminAddress());
        if (before.isEmpty()
                && known.announced().filter(at -> !at.equals(announced(flags))).isPresent()) {
            return known.waitingElsewhere(freshId(flags), announced(flags));
        }
        if (before.isEmpty() || before.get().equals(now) || members.get().all().size() == 1) {
            return known;
        }
        if (flags.join().isEmpty()) {
            throw new IOException("the other members know node '" + known.node() + "' at "
                    + before.get()
                    + ", but it was started at " + now + "; start it at its previous address, or move it:"
                    + " add --cluster.join=HOST:ADMINPORT of another member to its flags, then run: quorumgate member replace "
                    + known.node() + " " + now.brief());
        }
        logger.info("this node is moving from {} to {}", before.get(), now);
        return known.moving(freshId(flags), announced(flags));
    }

    private static NodeId freshId(NodeConfig.Cluster flags) {
        return NodeId.random(flags.self().name(), new SecureRandom());
    }

    private static String announced(NodeConfig.Cluster flags) {
        return flags.self().raftAddress() + " " + flags.self().adminAddress();
    }

    private static String listed(NodeConfig.Cluster flags) {
        return flags.isAlone() ? ALONE : flags.initialMembers().canonical();
    }
}
