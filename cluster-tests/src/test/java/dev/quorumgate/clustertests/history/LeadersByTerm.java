package dev.quorumgate.clustertests.history;

import dev.quorumgate.clustertests.harness.NodeLog;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Extracts from node logs the leaders that were reported for each Raft term. */
final class LeadersByTerm {
    private static final Pattern ROLE_LINE = Pattern.compile("role=\\w+ leader=(\\w+) term=(\\d+)");
    private static final String NO_LEADER = "none";

    private LeadersByTerm() {}

    static Map<Long, Set<String>> of(List<NodeLog> logs) {
        Map<Long, Set<String>> leaders = new TreeMap<>();
        for (NodeLog log : logs) {
            for (String line : log.lines()) {
                Matcher role = ROLE_LINE.matcher(line);
                if (role.find() && !role.group(1).equals(NO_LEADER)) {
                    leaders.computeIfAbsent(Long.valueOf(role.group(2)), term -> new TreeSet<>())
                            .add(role.group(1));
                }
            }
        }
        return leaders;
    }
}
