package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.gateway.rules.AccessUserCheck;
import dev.quorumgate.gateway.rules.AuthenticationConfig;
import dev.quorumgate.proto.admin.DiagnoseReply;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Checks that the users in the access rules can authenticate, and that all members have the same users. */
final class AccessCheck {
    private static final String ACCESS = "access";

    private AccessCheck() {}

    /** Checks the members' users against the newest access rules. Skips members whose version does not report users. */
    static void run(List<DiagnoseReply> replies, Findings findings) {
        List<DiagnoseReply> known =
                replies.stream().filter(DiagnoseReply::hasLogins).toList();
        Map<String, AuthenticationConfig> logins = new HashMap<>();
        known.forEach(reply ->
                logins.put(reply.getReport().getMember().getName(), AuthenticationConfig.of(reply.getLogins())));
        known.stream()
                .max(Comparator.comparingLong(reply -> reply.getReport().getAppliedIndex()))
                .ifPresent(newest -> check(new AccessUserCheck(newest.getAccessUsersList()), logins, findings));
    }

    private static void check(AccessUserCheck rules, Map<String, AuthenticationConfig> logins, Findings findings) {
        List<AccessUserCheck.Problem> problems = rules.problems(logins);
        for (AccessUserCheck.Problem problem : problems) {
            String where = String.join(", ", problem.members());
            if (problem.locksOut()) {
                findings.error(ACCESS, where, problem.what(), problem.advice());
            } else {
                findings.warning(ACCESS, where, problem.what(), problem.advice());
            }
        }
        if (!problems.isEmpty()) {
            return; // the problems already name the members that differ
        }
        Map<AuthenticationConfig, List<String>> members = AccessUserCheck.membersByLogins(logins);
        String found = members.entrySet().stream()
                .map(same -> String.join(", ", same.getValue())
                        + (same.getValue().size() == 1 ? " has " : " have ")
                        + same.getKey().describe())
                .collect(Collectors.joining("; "));
        if (members.size() > 1) {
            findings.warning(
                    ACCESS,
                    "cluster",
                    "the members identify clients differently: " + found,
                    "give all nodes the same users and the same client_auth_type in --web.config.file");
        } else {
            findings.ok(ACCESS, "cluster", found + (rules.users().isEmpty() ? "; there are no access rules" : ""));
        }
    }
}
