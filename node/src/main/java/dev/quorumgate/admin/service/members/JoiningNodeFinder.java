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
    private static final long CHECK_MILLIS = 100;
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(500);
    private static final int RANDOM = 4;

    /** Longer than Kubernetes DNS keeps returning a pod's previous address, or no address. */
    private static final Duration DNS_CACHE = Duration.ofSeconds(45);

    private final Membership membership;
    private final JoinCommandLine start;
    private final Function<Member, String> warnings;

    JoiningNodeFinder(Membership membership, JoinCommandLine start, Function<Member, String> warnings) {
        this.warnings = warnings;
        this.membership = membership;
        this.start = start;
    }

    /**
     * Validates the requested member's name and addresses.
     *
     * @throws io.grpc.StatusRuntimeException if the name or an address is invalid
     */
    static void check(MemberAddress wanted) {
        if (!NAME.matcher(wanted.getName()).matches()) {
            throw GrpcErrors.invalid("'" + wanted.getName() + "' is not a valid member name");
        }
        for (String address : List.of(wanted.getRaftAddress(), wanted.getAdminAddress())) {
            if (!ADDRESS.matcher(address).matches()) {
                throw GrpcErrors.invalid("'" + address + "' is not a valid address; expected HOST:PORT");
            }
        }
    }

    static boolean isAt(Member member, MemberAddress wanted) {
        return member.name().equals(wanted.getName())
                && member.raftAddress().equals(wanted.getRaftAddress())
                && member.adminAddress().equals(wanted.getAdminAddress());
    }

    /**
     * Returns a member with a placeholder ID, because the real ID depends on the node's data directory and is not yet
     * known.
     */
    static Member placeholder(MemberAddress wanted) {
        return new Member(
                new NodeId(wanted.getName(), Optional.of("00000000")),
                wanted.getRaftAddress(),
                wanted.getAdminAddress());
    }

    /**
     * Returns advice to add {@code --cluster.join} to the first node of a cluster that was bootstrapped as a single
     * node, or an empty string for other clusters. Without the flag, the first node would bootstrap a new cluster after
     * losing its data.
     */
    String noteOnTheFirst(String clusterId, ClusterConfiguration members) {
        // Only a single node chooses a random cluster ID. Several initial members derive the ID together.
        boolean beganAlone = UUID.fromString(clusterId).version() == RANDOM;
        return members.all().stream()
                .filter(member -> beganAlone && member.id().suffix().isEmpty())
                .findFirst()
                .map(first -> first.name()
                        + " was bootstrapped as a single node. Add this flag to its startup flags,"
                        + " or it will bootstrap an empty cluster if its data is lost: "
                        + joining(members.all().stream()
                                .filter(member -> !member.equals(first))
                                .toList()))
                .orElse("");
    }

    private static String joining(List<Member> others) {
        return "--cluster.join=" + others.stream().map(Member::adminAddress).collect(Collectors.joining(","));
    }

    /**
     * Builds the first progress message of a membership change. The message includes the startup command in a dry run,
     * or if the node is not waiting yet. Callers resend the message once the node is waiting, because only then is its
     * heap warning known.
     */
    MemberProgress awaited(MemberAddress wanted, List<Member> members, QuorumChange quorum, boolean isDryRun) {
        Optional<JoiningNode> found = find(wanted);
        return ProgressMessages.awaited(
                        wanted, isDryRun || found.isEmpty() ? startCommand(wanted, members) : "", quorum)
                .toBuilder()
                .setWarning(found.map(JoiningNode::node).map(warnings).orElse(""))
                .build();
    }

    String startCommand(MemberAddress wanted, List<Member> members) {
        return start.of(placeholder(wanted), joining(members));
    }

    /**
     * Returns the joining node with the requested name and addresses, or empty if no matching node is ready to be
     * added.
     */
    Optional<JoiningNode> find(MemberAddress wanted) {
        return membership.waiting().stream()
                .filter(each -> isAt(each.node(), wanted) && each.isReady())
                .findFirst();
    }

    /**
     * Waits until the requested node is ready to be added.
     *
     * @throws io.grpc.StatusRuntimeException if the node does not appear in time
     */
    JoiningNode await(MemberAddress wanted, long waitMillis, CallDeadline deadline, List<Member> members)
            throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        long missed = System.nanoTime();
        while (true) {
            if (Context.current().isCancelled()) {
                // After Ctrl-C, an operator does not expect a membership change.
                throw new CancellationException("the client disconnected; nothing was changed");
            }
            Optional<JoiningNode> found = find(wanted);
            if (found.isEmpty()) {
                missed = System.nanoTime();
            } else if (end - System.nanoTime() <= 0
                    || System.nanoTime() - missed > DNS_CACHE.toNanos()
                    || !mayHaveAnOldAddress(found.get().node())) {
                return found.get();
            }
            if (found.isEmpty() && (end - System.nanoTime() <= 0 || deadline.isOver())) {
                throw GrpcErrors.notFound(notFound(wanted, members));
            }
            TimeUnit.MILLISECONDS.sleep(CHECK_MILLIS);
        }
    }

    /**
     * Returns whether the node has a DNS name at which its Raft port is unreachable. A new node can reach the leader
     * before its DNS record is updated.
     */
    private static boolean mayHaveAnOldAddress(Member node) {
        boolean isName = !Member.isLoopback(node.host())
                && AddressRange.literal(node.host()).isEmpty();
        return isName
                && PortCheck.problem(node.raftAddress(), CONNECT_TIMEOUT).join().isPresent();
    }

    private String notFound(MemberAddress wanted, List<Member> members) {
        Optional<Member> elsewhere = membership.waiting().stream()
                .map(JoiningNode::node)
                .filter(node -> node.name().equals(wanted.getName()))
                .findFirst();
        if (elsewhere.isPresent()) {
            return "a node is waiting as " + elsewhere.get().brief() + ", not at " + wanted.getRaftAddress() + " and "
                    + wanted.getAdminAddress() + "; specify the waiting node's addresses";
        }
        String others = membership.waiting().stream()
                .map(each -> "quorumgate " + JoiningNode.commandFor(each.node(), members))
                .collect(Collectors.joining("; "));
        if (!others.isEmpty()) {
            return "no waiting node is named " + wanted.getName() + ". To add the waiting nodes: " + others
                    + ". To start another one: " + startCommand(wanted, members);
        }
        return PortCheck.problem(wanted.getAdminAddress(), CONNECT_TIMEOUT)
                        .join()
                        .isEmpty()
                ? "a node is running at " + wanted.getAdminAddress() + ", but has not asked to be added. It needs "
                        + joining(members)
                        + ", and must reach that port. Its log and 'quorumgate doctor' on its machine show what it is waiting for"
                : wanted.getName() + " is not waiting to be added, and the leader cannot connect to "
                        + wanted.getAdminAddress()
                        + ". If it is running, its log shows what it is waiting for. Otherwise start it with: "
                        + startCommand(wanted, members);
    }
}
