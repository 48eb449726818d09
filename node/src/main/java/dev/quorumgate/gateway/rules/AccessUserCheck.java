package dev.quorumgate.gateway.rules;

import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Rules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Compares the users in the rules' access section with the users that can authenticate. They can differ, because the
 * rules are replicated, but each member has its own web configuration.
 *
 * @param users the user names in the access section, including {@link Grant#EVERYONE}, or empty if there is no access
 *     section
 */
public record AccessUserCheck(List<String> users) {
    private static final int LISTED_NAMES_MAX = 10;

    /**
     * A mismatch between the rules' access section and the web configuration of some members.
     *
     * @param locksOut true if the access section names an unknown user while a real client has no entry. This
     *     combination results from a misspelled name or a missing web configuration; either condition alone can be
     *     intentional
     */
    public record Problem(List<String> members, boolean locksOut, String description, String advice) {
        public String formatMessage() {
            return "on " + String.join(", ", members) + ", " + description + "; " + advice;
        }
    }

    public AccessUserCheck {
        users = users.stream().distinct().sorted().toList();
    }

    public static AccessUserCheck of(Rules rules) {
        return new AccessUserCheck(rules.access().stream().map(Grant::user).toList());
    }

    /** Returns the users that must authenticate: all except {@link Grant#EVERYONE} and {@link Grant#ANONYMOUS}. */
    public List<String> namedUsers() {
        return users.stream()
                .filter(user -> !user.equals(Grant.EVERYONE) && !user.equals(Grant.ANONYMOUS))
                .toList();
    }

    /** Returns the mismatches with the access section, at most one per distinct authentication configuration. */
    public List<Problem> findProblems(Map<String, AuthenticationConfig> authByMember) {
        List<Problem> problems = new ArrayList<>();
        groupMembersByAuth(authByMember)
                .forEach((auth, members) -> findProblem(auth, members).ifPresent(problems::add));
        return problems;
    }

    /**
     * Returns whether replacing the users of {@code before} with these users locks clients out. Returns false if the
     * users are unchanged, because the operator has already confirmed any lockout.
     */
    public boolean introducesLockout(AccessUserCheck before, Map<String, AuthenticationConfig> authByMember) {
        return !equals(before) && findProblems(authByMember).stream().anyMatch(Problem::locksOut);
    }

    private Optional<Problem> findProblem(AuthenticationConfig auth, List<String> members) {
        if (users.isEmpty() || auth.usesCertificateNames()) {
            return Optional.empty();
        }
        List<String> unknownUsers = namedUsers().stream()
                .filter(user -> !auth.hasAuthProxy() && !auth.users().contains(user))
                .toList();
        List<String> unlistedUsers =
                auth.users().stream().filter(user -> !users.contains(user)).toList();
        boolean hasEveryone = users.contains(Grant.EVERYONE);
        String permissions = hasEveryone ? "only the permissions of '*'" : "403 for each request";
        String unlistedMessage =
                quoteNames(unlistedUsers) + (unlistedUsers.size() == 1 ? " gets " : " get ") + permissions;
        if (unknownUsers.isEmpty()) {
            return unlistedUsers.isEmpty() || hasEveryone
                    ? Optional.empty()
                    : Optional.of(new Problem(members, false, unlistedMessage, "add an entry to the access section"));
        }
        String cause =
                quoteNames(unknownUsers) + " cannot authenticate, because the web configuration has " + auth.describe();
        if (unknownUsers.stream().anyMatch("anonymous"::equalsIgnoreCase) && !users.contains(Grant.ANONYMOUS)) {
            return Optional.of(
                    new Problem(members, true, cause, "for clients without credentials, write " + Grant.ANONYMOUS));
        }
        if (auth.users().isEmpty()) {
            String advice = auth.asksForCertificates()
                    ? "set client_auth_type to RequireAndVerifyClientCert or VerifyClientCertIfGiven"
                    : "add the users of the access section to each node's --web.config.file";
            // The entry for anonymous clients comes before the first password.
            boolean locksOut = !users.contains(Grant.ANONYMOUS);
            String granted = locksOut
                    ? permissions
                    : "only the permissions of " + (hasEveryone ? "'*' and " : "") + Grant.ANONYMOUS;
            return Optional.of(new Problem(members, locksOut, cause + ", and every client gets " + granted, advice));
        }
        return Optional.of(new Problem(
                members,
                !unlistedUsers.isEmpty(),
                unlistedUsers.isEmpty() ? cause : cause + ", and " + unlistedMessage,
                "correct the access section, or add the users to basic_auth_users"));
    }

    /** Groups the member names by the description of their authentication, in name order. */
    public static Map<AuthenticationConfig, List<String>> groupMembersByAuth(
            Map<String, AuthenticationConfig> authByMember) {
        Map<AuthenticationConfig, List<String>> members = new LinkedHashMap<>();
        Map<String, AuthenticationConfig> firstByDescription = new HashMap<>();
        new TreeMap<>(authByMember).forEach((name, auth) -> {
            AuthenticationConfig first = firstByDescription.computeIfAbsent(auth.describe(), any -> auth);
            members.computeIfAbsent(first, any -> new ArrayList<>()).add(name);
        });
        return members;
    }

    /** Quotes and joins the names, abbreviating a long list with "and N more". */
    public static String quoteNames(List<String> names) {
        return names.stream()
                        .limit(LISTED_NAMES_MAX)
                        .map(name -> '"' + name + '"')
                        .collect(Collectors.joining(", "))
                + (names.size() > LISTED_NAMES_MAX ? " and " + (names.size() - LISTED_NAMES_MAX) + " more" : "");
    }
}
