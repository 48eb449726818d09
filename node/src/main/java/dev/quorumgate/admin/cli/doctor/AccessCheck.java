package dev.quorumgate.admin.cli.doctor;

import dev.quorumgate.gateway.rules.AccessUserCheck;
import dev.quorumgate.gateway.rules.AuthenticationConfig;
import dev.quorumgate.proto.admin.DiagnoseReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks that the users in the access rules can authenticate, and that all members have the same users and hashes. */
final class AccessCheck {
    private static final String ACCESS = "access";

    private AccessCheck() {}

    /** Checks the members' users against the newest access rules. */
    static void run(List<DiagnoseReply> replies, Findings findings) {
        Map<String, AuthenticationConfig> authByMember = new TreeMap<>();
        replies.forEach(reply -> authByMember.put(
                reply.getReport().getMember().getName(), AuthenticationConfig.fromProto(reply.getLogins())));
        authByMember.forEach((member, auth) -> {
            if (auth.isLocked()) {
                findings.addError(
                        ACCESS,
                        member,
                        "the node rejects all pushes and scrapes, because it cannot apply its changed web configuration",
                        "correct the error that the BAD_CONFIG alarm names");
            }
        });
        authByMember.values().removeIf(AuthenticationConfig::isLocked);
        if (authByMember.isEmpty()) {
            return;
        }
        boolean isUniform = checkHashes(authByMember, findings);
        replies.stream()
                .max(Comparator.comparingLong(reply -> reply.getReport().getAppliedIndex()))
                .ifPresent(newest -> checkUsers(
                        new AccessUserCheck(newest.getAccessUsersList()), authByMember, isUniform, findings));
    }

    /** Compares the users and hashes of the members that have passwords, and returns whether they are the same. */
    private static boolean checkHashes(Map<String, AuthenticationConfig> authByMember, Findings findings) {
        Map<Map<String, Integer>, List<String>> membersByDigests = new LinkedHashMap<>();
        authByMember.forEach((member, auth) -> {
            if (!auth.hashDigests().isEmpty()) {
                membersByDigests
                        .computeIfAbsent(auth.hashDigests(), any -> new ArrayList<>())
                        .add(member);
            }
        });
        long differing = membersByDigests.keySet().stream()
                .flatMap(digests -> digests.keySet().stream())
                .distinct()
                .filter(user -> membersByDigests.keySet().stream()
                                .map(digests -> Optional.ofNullable(digests.get(user)))
                                .distinct()
                                .count()
                        > 1)
                .count();
        if (differing > 0) {
            findings.addWarning(
                    ACCESS,
                    "cluster",
                    "the password hashes of " + differing + (differing == 1 ? " user" : " users") + " differ between "
                            + membersByDigests.values().stream()
                                    .map(members -> "(" + String.join(", ", members) + ")")
                                    .collect(Collectors.joining(" and "))
                            + ", so a password may get 401 from some members",
                    "copy the same basic_auth_users to the --web.config.file of all members");
        }
        return differing == 0;
    }

    private static void checkUsers(
            AccessUserCheck userCheck,
            Map<String, AuthenticationConfig> authByMember,
            boolean hasUniformHashes,
            Findings findings) {
        List<AccessUserCheck.Problem> problems = userCheck.findProblems(authByMember);
        for (AccessUserCheck.Problem problem : problems) {
            String location = String.join(", ", problem.members());
            if (problem.locksOut()) {
                findings.addError(ACCESS, location, problem.description(), problem.advice());
            } else {
                findings.addWarning(ACCESS, location, problem.description(), problem.advice());
            }
        }
        if (!problems.isEmpty()) {
            return; // the problems already name the members that differ
        }
        Map<AuthenticationConfig, List<String>> membersByAuth = AccessUserCheck.groupMembersByAuth(authByMember);
        String summary = membersByAuth.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue())
                        + (entry.getValue().size() == 1 ? " has " : " have ")
                        + entry.getKey().describe())
                .collect(Collectors.joining("; "));
        if (membersByAuth.size() > 1) {
            findings.addWarning(
                    ACCESS,
                    "cluster",
                    "the members identify clients differently: " + summary
                            + (membersByAuth.keySet().stream().allMatch(AuthenticationConfig::identifiesClients)
                                    ? ""
                                    : "; a member without users serves all groups to everybody"),
                    "give all nodes the same users, client_auth_type and auth_proxy_addresses in --web.config.file");
        } else if (hasUniformHashes) {
            findings.addOk(
                    ACCESS, "cluster", summary + (userCheck.users().isEmpty() ? "; there are no access rules" : ""));
        }
    }
}
