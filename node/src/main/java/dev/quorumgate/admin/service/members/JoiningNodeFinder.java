package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership;
import dev.quorumgate.cluster.model.QuorumChange;
import dev.quorumgate.common.grpc.PortCheck;
import dev.quorumgate.config.AddressRange;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.MemberProgress;
import dev.quorumgate.storage.directory.NodeId;
import io.grpc.Context;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds nodes that are waiting to be added to the cluster, and builds the command line that starts a joining node. */
final class JoiningNodeFinder {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[[^\\]]+\\]|[^:\\[\\]]+):\\d{1,5}");
    private static final long POLL_MILLIS = 100;
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(500);
    private static final int RANDOM_UUID_VERSION = 4;

    /** Longer than Kubernetes DNS keeps returning a pod's previous address, or no address. */
    private static final Duration DNS_STALENESS_MAX = Duration.ofSeconds(45);

    private final Membership membership;
    private final JoinCommandLine commandLine;
    private final Function<Member, String> warnings;

    JoiningNodeFinder(Membership membership, JoinCommandLine commandLine, Function<Member, String> warnings) {
        this.warnings = warnings;
        this.membership = membership;
        this.commandLine = commandLine;
    }

    /**
     * Validates the requested member's name and addresses.
     *
     * @throws io.grpc.StatusRuntimeException if the name or an address is invalid
     */
    static void validateAddress(MemberAddress requested) {
        if (!NAME.matcher(requested.getName()).matches()) {
            throw GrpcErrors.invalidArgument("'" + requested.getName() + "' is not a valid member name");
        }
        for (String address : List.of(requested.getRaftAddress(), requested.getAdminAddress())) {
            if (!ADDRESS.matcher(address).matches()) {
                throw GrpcErrors.invalidArgument("'" + address + "' is not a valid address; expected HOST:PORT");
            }
        }
    }

    static boolean hasNameAndAddresses(Member member, MemberAddress requested) {
        return member.name().equals(requested.getName())
                && member.raftAddress().equals(requested.getRaftAddress())
                && member.adminAddress().equals(requested.getAdminAddress());
    }

    /**
     * Returns a member with a placeholder ID, because the real ID depends on the node's data directory and is not yet
     * known.
     */
    static Member placeholderMember(MemberAddress requested) {
        return new Member(
                new NodeId(requested.getName(), Optional.of("00000000")),
                requested.getRaftAddress(),
                requested.getAdminAddress());
    }

    /**
     * Returns advice to add {@code --cluster.join} to the first node of a cluster that was bootstrapped as a single
     * node, or an empty string for other clusters. Without the flag, the first node would bootstrap a new cluster after
     * losing its data.
     */
    String firstNodeJoinAdvice(String clusterId, ClusterConfiguration members) {
        // Only a single node chooses a random cluster ID. Several initial members derive the ID together.
        boolean bootstrappedAlone = UUID.fromString(clusterId).version() == RANDOM_UUID_VERSION;
        return members.allMembers().stream()
                .filter(member -> bootstrappedAlone && member.id().suffix().isEmpty())
                .findFirst()
                .map(first -> first.name()
                        + " was bootstrapped as a single node. Add this flag to its startup flags,"
                        + " or it will bootstrap an empty cluster if its data is lost: "
                        + formatJoinFlag(members.allMembers().stream()
                                .filter(member -> !member.equals(first))
                                .toList()))
                .orElse("");
    }

    private static String formatJoinFlag(List<Member> others) {
        return "--cluster.join=" + others.stream().map(Member::adminAddress).collect(Collectors.joining(","));
    }

    /**
     * Builds the first progress message of a membership change. The message includes the startup command in a dry run,
     * or if the node is not waiting yet. Callers resend the message once the node is waiting, because only then is its
     * heap warning known.
     */
    MemberProgress buildWaitingProgress(
            MemberAddress requested, List<Member> members, QuorumChange quorum, boolean isDryRun) {
        Optional<JoiningNode> found = find(requested);
        return ProgressMessages.buildWaitingForNode(
                        requested, isDryRun || found.isEmpty() ? buildStartCommand(requested, members) : "", quorum)
                .toBuilder()
                .setWarning(found.map(JoiningNode::node).map(warnings).orElse(""))
                .build();
    }

    String buildStartCommand(MemberAddress requested, List<Member> members) {
        return commandLine.build(placeholderMember(requested), formatJoinFlag(members));
    }

    /**
     * Returns the joining node with the requested name and addresses, or empty if no matching node is ready to be
     * added.
     */
    Optional<JoiningNode> find(MemberAddress requested) {
        return membership.joiningNodes().stream()
                .filter(each -> hasNameAndAddresses(each.node(), requested) && each.isReady())
                .findFirst();
    }

    /**
     * Waits until the requested node is ready to be added.
     *
     * @throws io.grpc.StatusRuntimeException if the node does not appear in time
     */
    JoiningNode awaitNode(MemberAddress requested, long waitMillis, CallDeadline deadline, List<Member> members)
            throws InterruptedException {
        long waitEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        long lastAbsentNanos = System.nanoTime();
        while (true) {
            if (Context.current().isCancelled()) {
                // After Ctrl-C, an operator does not expect a membership change.
                throw new CancellationException("the client disconnected; nothing was changed");
            }
            Optional<JoiningNode> found = find(requested);
            if (found.isEmpty()) {
                lastAbsentNanos = System.nanoTime();
            } else if (waitEndNanos - System.nanoTime() <= 0
                    || System.nanoTime() - lastAbsentNanos > DNS_STALENESS_MAX.toNanos()
                    || !mayHaveStaleDnsRecord(found.get().node())) {
                return found.get();
            }
            if (found.isEmpty() && (waitEndNanos - System.nanoTime() <= 0 || deadline.isExpired())) {
                throw GrpcErrors.notFound(formatNotFoundMessage(requested, members));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /**
     * Returns whether the node has a DNS name at which its Raft port is unreachable. A new node can reach the leader
     * before its DNS record is updated.
     */
    private static boolean mayHaveStaleDnsRecord(Member node) {
        boolean isDnsName = !Member.isLoopback(node.host())
                && AddressRange.parseIpLiteral(node.host()).isEmpty();
        return isDnsName
                && PortCheck.findConnectError(node.raftAddress(), CONNECT_TIMEOUT)
                        .join()
                        .isPresent();
    }

    private String formatNotFoundMessage(MemberAddress requested, List<Member> members) {
        Optional<Member> sameNameNode = membership.joiningNodes().stream()
                .map(JoiningNode::node)
                .filter(node -> node.name().equals(requested.getName()))
                .findFirst();
        if (sameNameNode.isPresent()) {
            return "a node is waiting as " + sameNameNode.get().toShortString() + ", not at "
                    + requested.getRaftAddress() + " and " + requested.getAdminAddress()
                    + "; specify the waiting node's addresses";
        }
        String addCommands = membership.joiningNodes().stream()
                .map(each -> "quorumgate " + JoiningNode.buildAddOrReplaceCommand(each.node(), members))
                .collect(Collectors.joining("; "));
        if (!addCommands.isEmpty()) {
            return "no waiting node is named " + requested.getName() + ". To add the waiting nodes: " + addCommands
                    + ". To start another one: " + buildStartCommand(requested, members);
        }
        return PortCheck.findConnectError(requested.getAdminAddress(), CONNECT_TIMEOUT)
                        .join()
                        .isEmpty()
                ? "a node is running at " + requested.getAdminAddress() + ", but has not asked to be added. It needs "
                        + formatJoinFlag(members)
                        + ", and must reach that port. Its log and 'quorumgate doctor' on its machine show what it is waiting for"
                : requested.getName() + " is not waiting to be added, and the leader cannot connect to "
                        + requested.getAdminAddress()
                        + ". If it is running, its log shows what it is waiting for. Otherwise start it with: "
                        + buildStartCommand(requested, members);
    }
}
