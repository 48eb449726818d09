package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.RuleSearch;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.rules.GroupRules;
import dev.quorumgate.gateway.rules.RuleKey;
import dev.quorumgate.gateway.rules.RulesFile;
import dev.quorumgate.gateway.rules.RulesPreview.RuleUsage;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.SourceLines;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.ActiveRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The view model of the rules page, which lists each rule with the number of groups that it matches, and then the
 * access entries.
 *
 * @param accessUrl the page on which the access entries begin, if that is a later one
 * @param isComplete true if the user may scrape all groups. Otherwise only the rules for the user's groups are listed,
 *     because other rules would reveal job names
 * @param file the path of {@code --rules.file}, if files govern the rules
 * @param deviatingMembers the members whose file is invalid, or differs from the rules in effect
 * @param errors what keeps those files from applying, as far as the user may see it
 */
public record RulesPage(
        String search,
        List<Row> rows,
        List<AccessRow> accessRows,
        Optional<String> accessUrl,
        Paging paging,
        boolean isComplete,
        Optional<String> file,
        List<String> deviatingMembers,
        List<String> errors) {

    /**
     * The table row of one rule.
     *
     * @param number the rule's 1-based position in the rules document
     * @param id its file and line, or its number if the document is a single file
     * @param source its line in a single file, or an empty string
     * @param groupCount the number of the user's groups that the rule matches
     * @param limits the rule's limits, or none for a shared rule, whose usage includes other groups
     */
    public record Row(
            int number,
            String id,
            String selector,
            String source,
            List<String> settings,
            int groupCount,
            List<Limit> limits) {
        String text() {
            return id + " " + selector + " " + source + " " + settings;
        }

        /** Returns null for a shared rule, because the URL would contain its selector. */
        public @Nullable String matchingGroupsUrl() {
            return selector.equals(GroupRules.AppliedRule.SHARED)
                    ? null
                    : Links.buildUrl("groups", "q", selector.equals("{}") ? "" : selector);
        }
    }

    /** The table row of one access entry. */
    public record AccessRow(String user, String selector, String permissions, String source) {}

    /** A rule's group limit or series limit, with its current usage. */
    public record Limit(String unit, long used, long max) {
        public String percentUsed() {
            return max == 0 ? "100" : BarChart.formatPercent((double) Math.min(used, max), (double) max);
        }
    }

    /**
     * Creates the page.
     *
     * @param search the text of a {@link RuleSearch}
     * @param ruleNumber the rule whose page to show regardless of the offset, or 0
     * @param deviatingMembers the result of {@link #findDeviatingMembers}, which hashes the whole document
     */
    public static RulesPage of(
            PageData data, String search, long offset, long ruleNumber, List<String> deviatingMembers)
            throws InvalidParameterException, SelectorTooExpensiveException {
        RuleSearch words = new RuleSearch(search, data.stateView(), data.permissions());
        Rules rules = data.stateView().rules().document();
        Permissions permissions = data.permissions();
        List<RuleUsage> usages = RuleUsage.count(rules, SearchQuery.ALL.findGroups(data.stateView()));
        IntFunction<Row> toRow = i ->
                toRow(data.stateView().rules(), i, Math.toIntExact(usages.get(i).groups()), permissions);
        List<Integer> rows = IntStream.range(0, usages.size())
                .filter(i -> usages.get(i).groups() > 0
                        || permissions.isAllowedForAll(
                                Permission.SCRAPE, usages.get(i).rule().selector()))
                .filter(i ->
                        words.isEmpty() || words.findsRule(i, toRow.apply(i).text()))
                .boxed()
                .toList();
        List<AccessRow> access =
                permissions.isAllowedForAll(Permission.ADMIN) ? findAccessRows(rules, words) : List.of();
        long position = rows.stream().filter(i -> i + 1 < ruleNumber).count();
        Paging paging = new Paging(
                ruleNumber > 0 ? position - position % Paging.PAGE_SIZE : offset, (long) rows.size() + access.size());
        Optional<String> file = data.members().governingRulesFile();
        return new RulesPage(
                search,
                slice(rows, 0, paging).stream().map(toRow::apply).toList(),
                slice(access, rows.size(), paging),
                Optional.of(Links.buildUrl("rules", "q", search, "rule", String.valueOf(usages.size() + 1)) + "#access")
                        .filter(any -> !access.isEmpty() && paging.endOffset() <= rows.size()),
                paging,
                permissions.isAllowedForAll(Permission.SCRAPE),
                file,
                deviatingMembers,
                findErrors(data));
    }

    /** Returns the members whose file is invalid, or differs from the rules in effect. */
    public static List<String> findDeviatingMembers(PageData data) {
        return data.members().governingRulesFile().isEmpty()
                ? List.of()
                : data.members()
                        .findMembersWithOtherRulesFile(RulesFile.hash(
                                data.stateView().rules().document().text()));
    }

    /** Returns the members' errors in the user's own files, and otherwise only the name of the file. */
    public static List<String> findErrors(PageData data) {
        Rules rules = data.stateView().rules().document();
        return data.members().reports().values().stream()
                .flatMap(report -> report.message().getRulesErrorsList().stream())
                .map(error -> data.permissions().isAllowedForAll(Permission.ADMIN)
                                || isOwnFile(error.getFile(), rules, data.permissions())
                        ? error.getText()
                        : (error.getFile().isEmpty() ? "An error that only operators can see" : error.getFile())
                                + " blocks all changes of the rules.")
                .distinct()
                .toList();
    }

    /**
     * A file is the user's own if the user may read the details of its scope or, without scopes, of all its entries.
     */
    private static boolean isOwnFile(String file, Rules rules, Permissions permissions) {
        SourceLines lines = rules.lines();
        if (!lines.scopes().isEmpty()) {
            return Optional.ofNullable(lines.scopes().get(file))
                    .filter(permissions::canReadAllDetails)
                    .isPresent();
        }
        List<GroupSelector> selectors = rules.selectors().toList();
        List<SourceLines.Line> places =
                Stream.concat(lines.rules().stream(), lines.access().stream()).toList();
        int[] own = IntStream.range(0, places.size())
                .filter(i -> places.get(i).file().equals(file))
                .toArray();
        return !file.isEmpty()
                && own.length > 0
                && IntStream.of(own).allMatch(i -> permissions.canReadAllDetails(selectors.get(i)));
    }

    private static <T> List<T> slice(List<T> rows, int rowsBefore, Paging paging) {
        return rows.stream()
                .limit(Math.max(0, paging.endOffset() - rowsBefore))
                .skip(Math.max(0, paging.offset() - rowsBefore))
                .toList();
    }

    private static Row toRow(ActiveRules active, int position, int groupCount, Permissions permissions) {
        Rule rule = active.document().list().get(position);
        GroupRules.AppliedRule shown = GroupRules.AppliedRule.of(
                active.document(), position, RuleKey.describe(rule, any -> true), permissions);
        ActiveRules.Usage usage = active.usage().get(position);
        List<Limit> limits = Stream.of(
                        new Limit("groups", usage.groups(), rule.limits().groups()),
                        new Limit("series", usage.series(), rule.limits().series()))
                .filter(limit -> limit.max != StoreLimits.NONE && !shown.isShared())
                .toList();
        Optional<SourceLines.Line> line =
                active.document().lines().ofRule(position).filter(each -> !each.hasFile() && !shown.isShared());
        return new Row(
                position + 1,
                shown.id(),
                shown.selector(),
                line.map(String::valueOf).orElse(""),
                shown.settings(),
                groupCount,
                limits);
    }

    private static List<AccessRow> findAccessRows(Rules rules, RuleSearch words) {
        List<AccessRow> rows = new ArrayList<>();
        for (int i = 0; i < rules.access().size(); i++) {
            Grant grant = rules.access().get(i);
            AccessRow row = new AccessRow(
                    grant.user(),
                    grant.selector().toString(),
                    grant.permissions().stream().map(Permission::lowerCaseName).collect(Collectors.joining(", ")),
                    rules.lines().ofGrant(i).map(String::valueOf).orElse(""));
            if (words.findsGrant(i, String.join(" ", row.user, row.selector, row.permissions, row.source))) {
                rows.add(row);
            }
        }
        return rows;
    }
}
