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

    private static final String NO_MEMBER_LIST = "";

    private DataDirectoryCheck() {}

    /**
     * Validates and returns the data directory's identity, and persists the identity if it is new or has changed.
     *
     * @throws IOException if the directory belongs to another node, which the message names
     * @throws MemberRemovedException if the node was removed from its cluster
     */
    public static DataDirectory.Identity loadOrCreateIdentity(DataDirectory directory, NodeConfig.Cluster flags)
            throws IOException {
        DataDirectory.Identity identity = dryRun(directory, flags);
        if (!directory.readIdentity().equals(Optional.of(identity))) {
            directory.writeIdentity(identity);
        }
        return identity;
    }

    /** Validates and returns the data directory's identity like {@link #loadOrCreateIdentity}, but writes nothing. */
    public static DataDirectory.Identity dryRun(DataDirectory directory, NodeConfig.Cluster flags) throws IOException {
        Optional<DataDirectory.Identity> stored = directory.readIdentity();
        if (stored.isPresent() && stored.get().state() == DataDirectory.Identity.State.REMOVED) {
            throw new MemberRemovedException(
                    stored.get().removalReason().orElse("this node was removed from its cluster"));
        }
        if (stored.isEmpty() || isFromAbandonedStartup(stored.get(), flags)) {
            // Keep the directory's incarnation ID, because other members may know it from an abandoned bootstrap.
            String incarnation = stored.map(DataDirectory.Identity::incarnation)
                    .orElseGet(() -> UUID.randomUUID().toString());
            return createIdentity(flags, incarnation);
        }
        requireMatchingFlags(directory, stored.get(), flags);
        requireVoteAndLog(directory, stored.get());
        return applyAddressChange(directory, stored.get(), flags);
    }

    /**
     * Returns whether the identity is left over from an abandoned first startup with different flags. Never true for a
     * restored directory, which has data.
     */
    private static boolean isFromAbandonedStartup(DataDirectory.Identity stored, NodeConfig.Cluster flags) {
        if (stored.origin() == DataDirectory.Identity.Origin.JOINED) {
            return stored.clusterId().isEmpty()
                    && (flags.joinAddresses().isEmpty()
                            || !stored.node().equals(flags.self().name()));
        }
        return !stored.hasParticipated()
                && stored.origin() == DataDirectory.Identity.Origin.FOUNDED
                && (!stored.node().equals(flags.self().name())
                        || !stored.initialMembers().equals(canonicalMemberList(flags)));
    }

    private static DataDirectory.Identity createIdentity(NodeConfig.Cluster flags, String incarnation) {
        if (!flags.joinAddresses().isEmpty()) {
            String name = flags.self().name();
            return DataDirectory.Identity.forJoin(name, incarnation, newNodeId(flags), advertisedAddresses(flags));
        }
        // The ID derived from the member list is only for the handshake, after which the members derive the final
        // cluster ID.
        String clusterId = flags.isStandalone()
                ? UUID.randomUUID().toString()
                : BootstrapIds.deriveHandshakeId(canonicalMemberList(flags));
        DataDirectory.Identity identity = DataDirectory.Identity.forBootstrap(
                flags.self().name(), clusterId, incarnation, canonicalMemberList(flags));
        return flags.isStandalone() ? identity.asActiveMember() : identity;
    }

    private static void requireMatchingFlags(
            DataDirectory directory, DataDirectory.Identity stored, NodeConfig.Cluster flags) throws IOException {
        String messagePrefix = "data directory '" + directory.path() + "' belongs to node '" + stored.node() + "' ";
        boolean isInitialMember = stored.id().suffix().isEmpty();
        boolean bootstrappedAlone = stored.initialMembers().equals(NO_MEMBER_LIST);
        // Check the member list before the node name, which is derived from the list.
        if (isInitialMember && bootstrappedAlone && flags.joinAddresses().isEmpty() && !flags.isStandalone()) {
            throw new IOException(messagePrefix + "of a single-node cluster, not of '" + canonicalMemberList(flags)
                    + "'; start it without --cluster.initial-members, or give it another --storage.path"
                    + adviseEmptyingDirectory(directory, stored) + describeLastStartup(directory));
        }
        if (!stored.node().equals(flags.self().name())) {
            throw new IOException(messagePrefix + "but this node was started as '"
                    + flags.self().name() + "'; start it with --cluster.node-id=" + stored.node()
                    + ", or give it its own --storage.path"
                    + adviseEmptyingDirectory(directory, stored)
                    + describeLastStartup(directory));
        }
        if (stored.isJoining() && flags.joinAddresses().isEmpty()) {
            throw new IOException(messagePrefix + "which is waiting to be added to cluster " + stored.clusterId()
                    + "; start it with --cluster.join, or give it an empty --storage.path"
                    + describeLastStartup(directory));
        }
        if (!flags.joinAddresses().isEmpty() || !isInitialMember) {
            return; // the Raft log defines the membership
        }
        if (!bootstrappedAlone && flags.isStandalone()) {
            throw new IOException(messagePrefix + "of a cluster; start it with --cluster.initial-members="
                    + stored.initialMembers() + describeLastStartup(directory));
        }
        if (!stored.initialMembers().equals(canonicalMemberList(flags))) {
            if (!stored.hasParticipated()) {
                throw new IOException(messagePrefix
                        + "and was restored from a backup for a specific member list; start it with --cluster.initial-members="
                        + stored.initialMembers()
                        + ", or restore the backup into another directory with different --members");
            }
            logger.warn(
                    "--cluster.initial-members differs from the members that the cluster started with ({});"
                            + " the membership stored in the data directory is used instead",
                    stored.initialMembers());
        }
    }

    /**
     * Returns advice to empty the data directory, but only for a single node. A cluster member's directory may hold the
     * last copy of a push.
     */
    private static String adviseEmptyingDirectory(DataDirectory directory, DataDirectory.Identity stored)
            throws IOException {
        boolean isSingleNode = stored.wasCreatedAsSingleNode()
                && StoredConfiguration.read(directory.path(), stored.clusterId())
                        .map(members -> members.allMembers().size() == 1)
                        .orElse(!stored.hasRaftMetadata());
        return isSingleNode ? ", or empty the directory if you do not need its data" : "";
    }

    private static String describeLastStartup(DataDirectory directory) throws IOException {
        ServeCommandLine commandLine = directory.readLastCommandLine();
        return commandLine.flags().isEmpty() ? "" : ". It was last started by: " + commandLine;
    }

    /**
     * Checks that a used data directory still has its Raft vote and log. Ratis would recreate missing files, and the
     * node could then vote twice or start without its data.
     */
    private static void requireVoteAndLog(DataDirectory directory, DataDirectory.Identity stored) throws IOException {
        RaftDirectory raft = RaftDirectory.of(directory.path(), stored.clusterId());
        if (!stored.hasRaftMetadata() && !(stored.hasParticipated() && raft.hasBeenUsed())) {
            return;
        }
        Optional<String> missing = raft.describeMissingFiles(stored.hasRaftMetadata());
        if (missing.isPresent()) {
            String replaceAdvice = "replace this member: " + RejoinInstructions.format(stored.node());
            throw new IOException("data directory '" + directory.path() + "' of node '" + stored.node()
                    + "' has been used before, but lacks " + missing.get()
                    + ". If it was moved away, put it back. If it is lost"
                    + (stored.wasCreatedAsSingleNode()
                            ? " and the cluster has other members, " + replaceAdvice
                                    + ". If this was the only node, restore a backup to an empty directory (quorumgate backup restore),"
                                    + " or start without data in an empty --storage.path"
                            : ", " + replaceAdvice));
        }
    }

    /**
     * Returns the identity to use, with a new Raft ID if the node's addresses have changed, because Raft binds an ID to
     * its address permanently.
     */
    private static DataDirectory.Identity applyAddressChange(
            DataDirectory directory, DataDirectory.Identity stored, NodeConfig.Cluster flags) throws IOException {
        Optional<ClusterConfiguration> members = StoredConfiguration.read(directory.path(), stored.clusterId());
        Optional<Member> previous = members.flatMap(configuration -> configuration.allMembers().stream()
                .filter(member -> member.id().equals(stored.id()))
                .findFirst());
        Member current =
                new Member(stored.id(), flags.self().raftAddress(), flags.self().adminAddress());
        if (previous.isEmpty()
                && stored.announcedAddress()
                        .filter(addresses -> !addresses.equals(advertisedAddresses(flags)))
                        .isPresent()) {
            return stored.withJoinAddress(newNodeId(flags), advertisedAddresses(flags));
        }
        if (previous.isEmpty()
                || previous.get().equals(current)
                || members.get().allMembers().size() == 1) {
            return stored;
        }
        if (flags.joinAddresses().isEmpty()) {
            throw new IOException("the other members know node '" + stored.node() + "' at "
                    + previous.get()
                    + ", but it was started at " + current + "; start it at its previous address, or move it:"
                    + " add --cluster.join=HOST:ADMINPORT of another member to its flags, then run: quorumgate member replace "
                    + stored.node() + " " + current.toShortString());
        }
        logger.info("this node is moving from {} to {}", previous.get(), current);
        return stored.withAddressChange(newNodeId(flags), advertisedAddresses(flags));
    }

    private static NodeId newNodeId(NodeConfig.Cluster flags) {
        return NodeId.random(flags.self().name(), new SecureRandom());
    }

    private static String advertisedAddresses(NodeConfig.Cluster flags) {
        return flags.self().raftAddress() + " " + flags.self().adminAddress();
    }

    private static String canonicalMemberList(NodeConfig.Cluster flags) {
        return flags.isStandalone() ? NO_MEMBER_LIST : flags.initialMembers().toCanonicalString();
    }
}
