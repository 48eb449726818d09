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

/** Finds the nodes that wait to be added, and provides the command that starts one. */
final class JoiningNodeFinder {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[[^\\]]+\\]|[^:\\[\\]]+):\\d{1,5}");
    private static final long CHECK_MILLIS = 100;
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(500);
    private static final int RANDOM = 4;

    /** Longer than Kubernetes answers with the previous address of a pod, or with none. */
    private static final Duration DNS_CACHE = Duration.ofSeconds(45);

    private final Membership membership;
    private final JoinCommandLine start;
    private final Function<Member, String> warnings;

    JoiningNodeFinder(Membership membership, JoinCommandLine start, Function<Member, String> warnings) {
        this.warnings = warnings;
        this.membership = membership;
        this.start = start;
    }

    /** @throws io.grpc.StatusRuntimeException if the name or an address is invalid */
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

    /** A member whose id is still unknown, because that depends on its data directory. */
    static Member placeholder(MemberAddress wanted) {
        return new Member(
                new NodeId(wanted.getName(), Optional.of("00000000")),
                wanted.getRaftAddress(),
                wanted.getAdminAddress());
    }

    /**
     * A note for the operator of a cluster that was created with one node: with this flag the first node does not create a new cluster if it
     * loses its data. Empty for other clusters.
     */
    String noteOnTheFirst(String clusterId, ClusterConfiguration members) {
        // If several members create a cluster, its id is computed from their names and not random.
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

    /** The first message of a change. It has the command that starts the node, unless the node already waits. It is repeated once the node waits, because only then its warning is known. */
    MemberProgress awaited(MemberAddress wanted, List<Member> members, QuorumChange quorum, boolean isDryRun) {
        Optional<JoiningNode> found = find(wanted);
        return ProgressMessages.awaited(
                        wanted, isDryRun || found.isEmpty() ? startCommand(wanted, members) : "", quorum)
                .toBuilder()
                .setWarning(found.map(JoiningNode::node).map(warnings).orElse(""))
                .build();
    }

    /** The command that starts the node. */
    String startCommand(MemberAddress wanted, List<Member> members) {
        return start.of(placeholder(wanted), joining(members));
    }

    /** The waiting node with this name and these addresses; empty if there is none that can be added yet. */
    Optional<JoiningNode> find(MemberAddress wanted) {
        return membership.waiting().stream()
                .filter(each -> isAt(each.node(), wanted) && each.isReady())
                .findFirst();
    }

    /**
     * Waits for the node.
     *
     * @throws io.grpc.StatusRuntimeException if it does not appear in time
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

    /** A new node reaches the leader before its own name leads to it. */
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
