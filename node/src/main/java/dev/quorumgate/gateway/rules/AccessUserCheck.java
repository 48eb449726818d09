package dev.quorumgate.gateway.rules;

import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Rules;
import java.util.ArrayList;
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
    private static final int QUOTED_MAX = 10;

    /**
     * A mismatch between the rules' access section and the web configuration of some members.
     *
     * @param locksOut true if the access section names an unknown user while a real client has no entry. This
     *     combination results from a misspelled name or a missing web configuration; either condition alone can be
     *     intentional
     */
    public record Problem(List<String> members, boolean locksOut, String what, String advice) {
        public String sentence() {
            return "on " + String.join(", ", members) + ", " + what + "; " + advice;
        }
    }

    public AccessUserCheck {
        users = users.stream().distinct().sorted().toList();
    }

    public static AccessUserCheck of(Rules rules) {
        return new AccessUserCheck(rules.access().stream().map(Grant::user).toList());
    }

    /** Returns the users that must authenticate: all except {@link Grant#EVERYONE}. */
    public List<String> named() {
        return users.stream().filter(user -> !user.equals(Grant.EVERYONE)).toList();
    }

    /** Returns the mismatches with the access section, at most one per distinct authentication configuration. */
    public List<Problem> problems(Map<String, AuthenticationConfig> byMember) {
        List<Problem> problems = new ArrayList<>();
        membersByLogins(byMember)
                .forEach((logins, members) -> problem(logins, members).ifPresent(problems::add));
        return problems;
    }

    /**
     * Returns whether replacing the users of {@code before} with these users locks clients out. Returns false if the
     * users are unchanged, because the operator has already confirmed any lockout.
     */
    public boolean locksOutAfter(AccessUserCheck before, Map<String, AuthenticationConfig> byMember) {
        return !equals(before) && problems(byMember).stream().anyMatch(Problem::locksOut);
    }

    private Optional<Problem> problem(AuthenticationConfig logins, List<String> members) {
        if (users.isEmpty() || logins.usesCertificateNames()) {
            return Optional.empty();
        }
        List<String> unknown =
                named().stream().filter(user -> !logins.users().contains(user)).toList();
        List<String> unnamed =
                logins.users().stream().filter(user -> !users.contains(user)).toList();
        boolean hasEveryone = users.contains(Grant.EVERYONE);
        String permissions = hasEveryone ? "only the permissions of '*'" : "403 for each request";
        String withoutEntry = quoted(unnamed) + (unnamed.size() == 1 ? " gets " : " get ") + permissions;
        if (unknown.isEmpty()) {
            return unnamed.isEmpty() || hasEveryone
                    ? Optional.empty()
                    : Optional.of(new Problem(members, false, withoutEntry, "add an entry to the access section"));
        }
        String cause = quoted(unknown) + " cannot authenticate, because the web configuration has " + logins.describe();
        if (logins.users().isEmpty()) {
            String advice = logins.asksForCertificates()
                    ? "set client_auth_type to RequireAndVerifyClientCert or VerifyClientCertIfGiven"
                    : "start each node with a --web.config.file that has the users of the access section";
            return Optional.of(new Problem(members, true, cause + ", and every client gets " + permissions, advice));
        }
        return Optional.of(new Problem(
                members,
                !unnamed.isEmpty(),
                unnamed.isEmpty() ? cause : cause + ", and " + withoutEntry,
                "correct the access section, or add the users to basic_auth_users"));
    }

    /** Groups the member names by authentication configuration, in name order. */
    public static Map<AuthenticationConfig, List<String>> membersByLogins(Map<String, AuthenticationConfig> byMember) {
        Map<AuthenticationConfig, List<String>> members = new LinkedHashMap<>();
        new TreeMap<>(byMember)
                .forEach((name, logins) -> members.computeIfAbsent(logins, any -> new ArrayList<>())
                        .add(name));
        return members;
    }

    /** Quotes and joins the names, abbreviating a long list with "and N more". */
    public static String quoted(List<String> names) {
        return names.stream().limit(QUOTED_MAX).map(name -> '"' + name + '"').collect(Collectors.joining(", "))
                + (names.size() > QUOTED_MAX ? " and " + (names.size() - QUOTED_MAX) + " more" : "");
    }
}
