package dev.quorumgate.gateway.rules;

import dev.quorumgate.cluster.model.OutdatedLogin;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.SourceLines;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.PromQl;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds likely errors in a valid rules document, such as unknown users and shadowed rules. */
public final class RuleWarnings {
    private static final Pattern WILDCARD = Pattern.compile("(^|[-_])\\*");
    private static final Pattern LIST_OF_NAMES = Pattern.compile("(?:\\(\\?:|[-\\w|():]|\\.\\w)++");
    private static final Pattern SPACED_SEPARATOR = Pattern.compile("\\s++\\|\\s*+|\\|\\s++");
    private static final Pattern COMMA_SEPARATED = Pattern.compile("[-\\w]++(, ?[-\\w]++)++");
    private static final int COUNT_MAX = 100;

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
        checkMatchers(newRules, warnings);
        checkExclusions(newRules, warnings);
        for (int i = 0; i < newRules.list().size(); i++) {
            warnIfShadowed(newRules, i, warnings);
            warnIfUndeclared(newRules, i, warnings);
        }
        return warnings;
    }

    /** Returns the warnings that need neither a cluster nor its stored groups. */
    public static List<String> findWithoutCluster(Rules rules) {
        List<String> warnings = find(Rules.NONE, rules, Map.of());
        warnings.addAll(IneffectiveSettings.findWarnings(rules, any -> true, Optional.empty()));
        return abbreviate(warnings);
    }

    /** Returns a warning if jobs that have pushed without credentials would no longer be allowed to. */
    public static Optional<String> findLockedOutJobs(StateView view, Rules newRules, List<OutdatedLogin> logins) {
        Permissions before = Permissions.of(view.rules().document(), Grant.UNAUTHENTICATED);
        Permissions after = Permissions.of(newRules, Grant.UNAUTHENTICATED);
        List<String> jobs = logins.stream()
                .filter(OutdatedLogin::isAnonymous)
                // Only the group of the last push is known, so the job's other groups count too.
                .filter(login -> login.key().stream()
                        .flatMap(key -> Stream.concat(
                                Stream.of(key),
                                view
                                        .byKey()
                                        .valuesFrom(
                                                GroupingKey.ofJob(key.job()),
                                                other -> other.job().equals(key.job()))
                                        .stream()
                                        .map(Group::key)))
                        .anyMatch(key ->
                                before.isAllowed(Permission.PUSH, key) && !after.isAllowed(Permission.PUSH, key)))
                .map(login -> PromQl.quote(login.job()) + " (last at " + login.time() + ")")
                .toList();
        return jobs.isEmpty()
                ? Optional.empty()
                : Optional.of("these jobs have pushed without credentials, which would now get 401: "
                        + String.join(", ", jobs.subList(0, Math.min(jobs.size(), COUNT_MAX)))
                        + (jobs.size() > COUNT_MAX
                                ? " and " + (jobs.size() - COUNT_MAX) + " more; the page /credentials lists all"
                                : ""));
    }

    /** Cuts a list of warnings that is too long to read. */
    public static List<String> abbreviate(List<String> warnings) {
        return warnings.size() <= COUNT_MAX
                ? warnings
                : Stream.concat(
                                warnings.stream().limit(COUNT_MAX),
                                Stream.of((warnings.size() - COUNT_MAX) + " more warnings are not shown"))
                        .toList();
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

    private static void checkMatchers(Rules rules, List<String> warnings) {
        Set<LabelMatcher> seen = new HashSet<>();
        List<GroupSelector> selectors = rules.selectors().toList();
        int ruleCount = rules.list().size();
        for (int i = 0; i < selectors.size(); i++) {
            String place = SourceLines.formatSuffix(
                    i < ruleCount ? rules.lines().ofRule(i) : rules.lines().ofGrant(i - ruleCount));
            for (LabelMatcher matcher : selectors.get(i).matchers()) {
                findMistake(matcher)
                        .filter(any -> seen.add(matcher))
                        .ifPresent(mistake -> warnings.add(matcher + place + mistake));
            }
        }
    }

    private static Optional<String> findMistake(LabelMatcher matcher) {
        if (matcher.name().startsWith("__")) {
            return Optional.of(" does not refer to a grouping label; rules select groups, not metrics");
        }
        String value = matcher.value();
        String pattern = WILDCARD.matcher(value).replaceAll("$1.*");
        if (!pattern.equals(value)) {
            return Optional.of(" has a * that is not a wildcard" + formatAdvice(matcher, pattern));
        }
        if (!matcher.operator().hasPattern()) {
            return Optional.of(" is compared literally" + formatAdvice(matcher, value))
                    .filter(any -> value.contains("|") || value.contains(".*"));
        }
        String list = COMMA_SEPARATED.matcher(value).matches()
                ? value.replaceAll(", ?", "|")
                : SPACED_SEPARATOR.matcher(value).replaceAll("|");
        return Optional.of(" has spaces or commas that count as part of a name" + formatAdvice(matcher, list))
                .filter(any -> !list.equals(value));
    }

    private static String formatAdvice(LabelMatcher matcher, String pattern) {
        return "; write " + matcher.name() + (isNegation(matcher) ? "!~" : "=~") + PromQl.quote(pattern);
    }

    private static boolean isNegation(LabelMatcher matcher) {
        return matcher.operator() == LabelMatcher.Operator.NOT_EQUAL
                || matcher.operator() == LabelMatcher.Operator.NOT_MATCHES;
    }

    /** Warns of two entries for "all groups except", because each of them admits what the other excludes. */
    private static void checkExclusions(Rules rules, List<String> warnings) {
        Map<String, Integer> firstEntries = new HashMap<>();
        for (int i = 0; i < rules.access().size(); i++) {
            Grant grant = rules.access().get(i);
            if (!grant.selector().matchers().stream().allMatch(matcher -> isNegation(matcher) && matcher.matches(""))) {
                continue;
            }
            for (Permission permission : grant.permissions()) {
                String right = "\"" + grant.user() + "\" may " + permission.lowerCaseName();
                Integer first = firstEntries.putIfAbsent(right, i);
                if (first != null && !rules.access().get(first).selector().equals(grant.selector())) {
                    warnings.add(right + " both " + describeEntry(rules, first) + " and " + describeEntry(rules, i)
                            + ", so one entry admits what the other excludes; list all exclusions in one entry");
                }
            }
        }
    }

    private static String describeEntry(Rules rules, int position) {
        return rules.access().get(position).selector()
                + SourceLines.formatSuffix(rules.lines().ofGrant(position));
    }

    /** Warns of a pattern that looks like a list of jobs, but is none. */
    private static void warnIfUndeclared(Rules rules, int position, List<String> warnings) {
        Rule rule = rules.list().get(position);
        if (rule.schedule().filter(spec -> !spec.isNever()).isPresent()
                && rule.expectedJobs().isEmpty()) {
            rule.selector().matchers().stream()
                    .filter(matcher -> matcher.name().equals(GroupingKey.JOB)
                            && matcher.operator() == LabelMatcher.Operator.MATCHES
                            && looksLikeList(matcher))
                    .forEach(matcher -> warnings.add(rules.lines().nameRule(position)
                            + " expects its jobs only after their first run; to expect them before, list at most 128 whole names,"
                            + " as in a|b, write \\\\. for a dot, and give patterns a rule of their own"));
        }
    }

    /** Detects names with an unescaped dot, and names beside a pattern, as in {@code a|etl-.*}. */
    private static boolean looksLikeList(LabelMatcher matcher) {
        return LIST_OF_NAMES.matcher(matcher.value()).matches()
                ? matcher.literalValues().isEmpty()
                : matcher.value().contains("|") && matcher.hasLiteralAlternative();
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

    private static void warnIfShadowed(Rules rules, int position, List<String> warnings) {
        Rule rule = rules.list().get(position);
        List<Integer> broader = IntStream.of(rules.index().findCandidates(rule.selector()))
                .filter(i -> i < position
                        && rules.list()
                                .get(i)
                                .selector()
                                .filterMatchers(matcher -> !isAnyJob(matcher))
                                .includes(rule.selector()))
                .boxed()
                .toList();
        if (broader.isEmpty()) {
            return;
        }
        for (RuleKey key : RuleKey.values()) {
            for (String setting : key.settingsIn(rule)) {
                broader.stream()
                        .filter(i -> key.settingsIn(rules.list().get(i)).contains(setting))
                        .findFirst()
                        .ifPresent(i -> warnings.add((key == RuleKey.LABELS ? setting : key.yamlKeyIn(rule)) + " of "
                                + rules.lines().nameRule(position) + " never applies, because "
                                + rules.lines().nameRule(i) + " matches first; put exceptions first"));
            }
        }
    }
}
