package dev.quorumgate.cluster.peer;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.state.command.LogFormat;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Keeps this node away from members that cannot read {@link LogFormat#OLDEST_WRITTEN}. If this node became their
 * leader, its first entry would stop them all.
 *
 * <p>The check runs before Raft starts, so that the old version can still open the data directory. A member may start
 * later than this node, so the check is repeated on each status report until the log contains that format.
 */
public final class PeerVersionCheck {
    private PeerVersionCheck() {}

    /**
     * Asks the other members once. Unreachable members do not block startup.
     *
     * @throws IOException if a member is too old; the message gives the remedy
     */
    public static void run(List<Member> others, PeerClient client) throws IOException, InterruptedException {
        Optional<String> problem =
                findProblem(StartupPoll.ask(others, member -> client.fetchReport(member, 0, StartupPoll.TIMEOUT))
                        .values());
        if (problem.isPresent()) {
            throw new IOException(problem.get());
        }
    }

    /** Returns why this node must not run beside the members that sent these reports, or empty if it may. */
    public static Optional<String> findProblem(Collection<NodeReport> reports) {
        List<String> outdated = reports.stream()
                .filter(NodeReport::isOutdated)
                .map(report -> "'" + report.self().name() + "' runs version "
                        + report.message().getVersion())
                .toList();
        if (outdated.isEmpty()) {
            return Optional.empty();
        }
        String oldest = LogFormat.OLDEST_PEER_VERSION;
        return Optional.of("this version cannot run beside a member older than " + oldest + ", but "
                + String.join(" and ", outdated)
                + ". Either start this node with its old version and upgrade all members to " + oldest
                + " first, or stop every older member and start it only with this version");
    }
}
