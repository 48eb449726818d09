package dev.quorumgate.gateway.rules;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds likely errors in a valid rules document, such as unknown users and shadowed rules. */
public final class RuleWarnings {
    private static final Pattern WILDCARD = Pattern.compile("(^|[-_])\\*");
    private static final Pattern LITERAL_ALTERNATIVES = Pattern.compile("[-\\w|]*");

    private RuleWarnings() {}

    /**
     * Returns a warning for each likely error in the new rules.
     *
     * @param authByMember each member's authentication configuration, by member name
     */
    public static List<String> find(Rules oldRules, Rules newRules, Map<String, AuthenticationConfig> authByMember) {
        List<String> warnings = new ArrayList<>();
        if (!newRules.access().isEmpty()
                && newRules.access().stream().noneMatch(grant -> grant.allows(Permission.SCRAPE))) {
            warnings.add("no user may scrape, so Prometheus gets 403");
        }
        checkUsers(AccessUserCheck.of(oldRules), AccessUserCheck.of(newRules), authByMember, warnings);
        newRules.selectors()
                .flatMap(selector -> selector.matchers().stream())
                .distinct()
                .forEach(matcher -> checkMatcher(matcher, warnings));
        for (int i = 0; i < newRules.list().size(); i++) {
            for (RuleKey key : RuleKey.values()) {
                warnIfShadowed(newRules.list(), i, key, warnings);
            }
        }
        return warnings;
    }

    private static void checkUsers(
            AccessUserCheck oldUsers,
            AccessUserCheck newUsers,
            Map<String, AuthenticationConfig> authByMember,
            List<String> warnings) {
        newUsers.findProblems(authByMember).forEach(problem -> warnings.add(problem.formatMessage()));
        List<String> addedUsers = newUsers.namedUsers().stream()
                .filter(user -> !oldUsers.users().contains(user))
                .toList();
        if (!addedUsers.isEmpty()
                && authByMember.values().stream().anyMatch(AuthenticationConfig::usesCertificateNames)) {
            warnings.add("the nodes do not know which client certificates exist; check the spelling of "
                    + AccessUserCheck.quoteNames(addedUsers) + " against their common names and alternative names");
        }
    }

    private static void checkMatcher(LabelMatcher matcher, List<String> warnings) {
        if (matcher.name().startsWith("__")) {
            warnings.add(matcher + " does not refer to a grouping label; rules select groups, not metrics");
        } else if (WILDCARD.matcher(matcher.value()).find()) {
            warnings.add(matcher
                    + " has a * that is not a wildcard; write =~\"etl-.*\" for all values that start with etl-");
        }
    }

    /** Returns whether the matcher accepts every group that the selector matches. Detects only simple cases. */
    private static boolean isImpliedBy(LabelMatcher matcher, GroupSelector selector) {
        return isAnyJob(matcher)
                || selector.matchers().stream()
                        .anyMatch(other -> other.equals(matcher)
                                || (other.name().equals(matcher.name())
                                        && extractLiteralValues(other)
                                                .filter(values ->
                                                        values.stream().allMatch(matcher::matches))
                                                .isPresent()));
    }

    private static boolean isAnyJob(LabelMatcher matcher) {
        return matcher.name().equals(GroupingKey.JOB)
                && switch (matcher.operator()) {
                    case NOT_EQUAL -> matcher.value().isEmpty();
                    case MATCHES ->
                        matcher.value().equals(".*") || matcher.value().equals(".+");
                    default -> false;
                };
    }

    private static Optional<List<String>> extractLiteralValues(LabelMatcher matcher) {
        return switch (matcher.operator()) {
            case EQUAL -> Optional.of(List.of(matcher.value()));
            case MATCHES ->
                Optional.of(matcher.value())
                        .filter(value -> LITERAL_ALTERNATIVES.matcher(value).matches())
                        .map(value -> List.of(value.split("\\|", -1)));
            default -> Optional.empty();
        };
    }

    private static void warnIfShadowed(List<Rule> rules, int position, RuleKey key, List<String> warnings) {
        Rule rule = rules.get(position);
        IntStream.range(0, key.isSetIn(rule) ? position : 0)
                .filter(i -> key.isSetIn(rules.get(i))
                        && rules.get(i).selector().matchers().stream()
                                .allMatch(matcher -> isImpliedBy(matcher, rule.selector())))
                .findFirst()
                .ifPresent(i -> warnings.add(key.yamlKeyIn(rule) + " of rule " + (position + 1)
                        + " never applies, because rule " + (i + 1) + " matches first; put exceptions first"));
    }
}
