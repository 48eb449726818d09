package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.config.MemberListParser;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Parses the {@code --members} flag, which lists the members of a new cluster. */
final class MembersOption {
    static final String DESCRIPTION = "Members of the new cluster, as in --cluster.initial-members of a node:"
            + " NAME=HOST:RAFTPORT[:ADMINPORT],...";

    /** The default Raft port of a node. */
    private static final int RAFT_PORT = 9191;

    private MembersOption() {}

    /**
     * Parses a member list.
     *
     * @param node the name of a member that the list must contain
     * @param usageError creates the exception for an invalid list
     */
    static InitialMembers parse(String text, String node, Function<String, ? extends RuntimeException> usageError) {
        List<String> problems = new ArrayList<>();
        InitialMembers members = MemberListParser.parse(text, problems::add)
                .orElseThrow(() -> usageError.apply("--members: " + String.join("; ", problems)));
        if (members.findByName(node).isEmpty()) {
            throw usageError.apply(
                    "--members: '" + node + "' is not in '" + text + "'; --node must name a member of that list");
        }
        return members;
    }

    /**
     * Returns a member with the loopback address and default ports, like a node that is first started without flags.
     */
    static Member loopbackMember(String node, Function<String, ? extends RuntimeException> usageError) {
        String memberList = node + "=127.0.0.1:" + RAFT_PORT;
        return parse(memberList, node, usageError).members().get(0);
    }
}
