package dev.quorumgate.state.rules;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorIndex;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The permissions that the rules grant to one client. Immutable. */
public final class Permissions {
    /**
     * Unrestricted access, which applies to the admin port, and to identified users if the rules have no access
     * section.
     */
    public static final Permissions ALL = of(Permission.ADMIN, List.of(GroupSelector.ALL), true);

    /** No access, for reads on a node that does not know the access rules. */
    public static final Permissions NONE =
            new Permissions(Rules.NONE, List.of(), List.of(), SelectorMatcher.DIRECT, false, false);

    private static final Permissions ALL_WITHOUT_DETAILS = ALL.withoutDetails();

    private static final int DISPLAYED_KEY_LENGTH_MAX = 300;

    private final Rules rules;
    private final List<String> userNames;

    /** The client's grants, with one index for each name that stands for the client. */
    private final List<SelectorIndex> grants;

    private final SelectorMatcher matcher;
    private final boolean allowsDetails;
    private final boolean canLogIn;

    private Permissions(
            Rules rules,
            List<String> userNames,
            List<SelectorIndex> grants,
            SelectorMatcher matcher,
            boolean allowsDetails,
            boolean canLogIn) {
        this.rules = rules;
        this.userNames = userNames;
        this.grants = grants;
        this.matcher = matcher;
        this.allowsDetails = allowsDetails;
        this.canLogIn = canLogIn;
    }

    /**
     * Returns the permissions of the client with the given user names. The list is empty if the node asks for no
     * credentials, and {@link Grant#UNAUTHENTICATED} if the client has skipped them.
     */
    public static Permissions of(Rules rules, List<String> userNames) {
        if (userNames.equals(Grant.UNAUTHENTICATED)) {
            return ofGrantees(rules, List.of(), Grant.UNAUTHENTICATED);
        }
        return userNames.isEmpty() && rules.admitsAnonymousClients()
                ? ofGrantees(rules, userNames, List.of(Grant.EVERYONE, Grant.ANONYMOUS))
                : ofUser(rules, userNames);
    }

    /** Like {@link #of(Rules, List)}, but {@link Grant#ANONYMOUS} is an ordinary name, as up to log format 12. */
    public static Permissions ofUser(Rules rules, List<String> userNames) {
        if (rules.access().isEmpty()) {
            return userNames.isEmpty() ? ALL_WITHOUT_DETAILS : ALL;
        }
        List<String> grantees = new ArrayList<>(userNames);
        grantees.add(Grant.EVERYONE);
        return ofGrantees(rules, userNames, grantees);
    }

    private static Permissions ofGrantees(Rules rules, List<String> userNames, List<String> grantees) {
        List<SelectorIndex> grants = new ArrayList<>(grantees.size());
        grantees.forEach(name -> rules.grantsOf(name).ifPresent(grants::add));
        boolean canLogIn = !userNames.isEmpty() || grantees.equals(Grant.UNAUTHENTICATED);
        return new Permissions(rules, userNames, grants, SelectorMatcher.DIRECT, true, canLogIn);
    }

    /** Recreates a single permission from an earlier result of {@link #selectors}, regardless of the current rules. */
    public static Permissions of(Permission permission, List<GroupSelector> selectors) {
        return of(permission, selectors, false);
    }

    private static Permissions of(Permission permission, List<GroupSelector> selectors, boolean allowsDetails) {
        Rules rules = new Rules(
                "",
                List.of(),
                selectors.stream()
                        .map(selector -> new Grant(Grant.EVERYONE, selector, List.of(permission)))
                        .toList());
        return new Permissions(
                rules,
                List.of(),
                rules.grantsOf(Grant.EVERYONE).stream().toList(),
                SelectorMatcher.DIRECT,
                allowsDetails,
                false);
    }

    /** Returns the positions of the grants that a search finds in the client's indexes, in document order. */
    private int[] findGrants(Function<SelectorIndex, int[]> search) {
        int[] positions = {};
        for (SelectorIndex index : grants) {
            positions = SelectorIndex.union(positions, search.apply(index));
        }
        return positions;
    }

    private boolean hasGrant(
            Function<SelectorIndex, int[]> search, Permission permission, Predicate<GroupSelector> test) {
        for (int position : findGrants(search)) {
            Grant grant = rules.access().get(position);
            if (grant.allows(permission) && test.test(grant.selector())) {
                return true;
            }
        }
        return false;
    }

    /** Returns a copy that evaluates selectors with the given matcher. */
    public Permissions with(SelectorMatcher newMatcher) {
        return new Permissions(rules, userNames, grants, newMatcher, allowsDetails, canLogIn);
    }

    /** Returns a copy that {@linkplain #canReadDetails can read no details}. */
    public Permissions withoutDetails() {
        return new Permissions(rules, userNames, grants, matcher, false, canLogIn);
    }

    /** Returns whether the node accepts credentials. */
    public boolean canLogIn() {
        return canLogIn;
    }

    /** Returns whether the client is denied details only because nothing identifies it, and no rule restricts it. */
    public boolean isOpenGateway() {
        return !canLogIn && !allowsDetails;
    }

    /** Returns the rules that grant these permissions, or no rules if access is unrestricted. */
    public Rules rules() {
        return rules;
    }

    /** Returns the selectors of the groups for which the client has the permission. */
    public List<GroupSelector> selectors(Permission permission) {
        return IntStream.of(findGrants(SelectorIndex::all))
                .mapToObj(rules.access()::get)
                .filter(grant -> grant.allows(permission))
                .map(Grant::selector)
                .toList();
    }

    public boolean isAllowed(Permission permission, GroupingKey key) {
        boolean isTooLong = rules.checkKeyLength(key).isPresent();
        return hasGrant(
                index -> matcher.findCandidates(index, key),
                permission,
                selector -> !(isTooLong && selector.programSize() > 0) && matcher.matches(selector, key));
    }

    /** Returns whether the client has the permission for all groups, through a grant without label matchers. */
    public boolean isAllowedForAll(Permission permission) {
        return hasGrant(
                index -> index.findCandidates(List.of()),
                permission,
                selector -> selector.matchers().isEmpty());
    }

    /** Returns whether a single grant certainly gives the permission for every group that the selector can match. */
    public boolean isAllowedForAll(Permission permission, GroupSelector selector) {
        return hasGrant(index -> index.findCandidates(selector), permission, granted -> granted.includes(selector));
    }

    /** Returns whether a single grant gives the permission for every group of a job. */
    public boolean isAllowedForJob(Permission permission, String job) {
        return hasGrant(
                index -> index.findCandidates(List.of(new Label(GroupingKey.JOB, job))),
                permission,
                selector -> selector.matchers().stream()
                        .allMatch(matcher -> matcher.name().equals(GroupingKey.JOB) && matcher.matches(job)));
    }

    /**
     * Returns whether the client may read a group's run output, rejected lines and client addresses. They often contain
     * secrets, so {@code push} implies this only for a client with credentials.
     */
    public boolean canReadDetails(GroupingKey key) {
        return allowsDetails(permission -> isAllowed(permission, key));
    }

    public boolean canReadAllDetails() {
        return allowsDetails(this::isAllowedForAll);
    }

    /** Returns whether the client may certainly read the details of every group that the selector can match. */
    public boolean canReadAllDetails(GroupSelector selector) {
        return allowsDetails(permission -> isAllowedForAll(permission, selector));
    }

    private boolean allowsDetails(Predicate<Permission> isGranted) {
        return allowsDetails
                && (isGranted.test(Permission.READ) || (!userNames.isEmpty() && isGranted.test(Permission.PUSH)));
    }

    /** Returns an error message if the client lacks the permission for the group. */
    public Optional<String> checkForGroup(Permission permission, GroupingKey key) {
        return isAllowed(permission, key)
                ? Optional.empty()
                : formatDenial(
                        permission,
                        " for group " + Utf16.truncate(key.toString(), DISPLAYED_KEY_LENGTH_MAX)
                                + rules.checkKeyLength(key)
                                        .map(reason -> " (" + reason + ")")
                                        .orElse(""));
    }

    /** Returns an error message unless a single grant gives the permission for every group of a job. */
    public Optional<String> checkForJob(Permission permission, String job) {
        return isAllowedForJob(permission, job)
                ? Optional.empty()
                : formatDenial(
                        permission, " for all groups of job \"" + Utf16.truncate(job, DISPLAYED_KEY_LENGTH_MAX) + "\"");
    }

    /**
     * Returns an error message unless the client has the permission for all groups, as requests that affect all groups
     * or the node require.
     */
    public Optional<String> checkForAllGroups(Permission permission) {
        return isAllowedForAll(permission) ? Optional.empty() : formatDenial(permission, " for all groups");
    }

    /**
     * Returns an error message if no grant gives the client the permission. Used for requests that are filtered to the
     * permitted groups.
     */
    public Optional<String> checkForAnyGroup(Permission permission) {
        return hasGrant(SelectorIndex::all, permission, any -> true) ? Optional.empty() : formatDenial(permission, "");
    }

    private Optional<String> formatDenial(Permission permission, String scope) {
        return Optional.of((userNames.isEmpty()
                        ? "an anonymous client (the node has checked no password or certificate)"
                        : "user \"" + userNames.get(0) + "\"")
                + " lacks the right \"" + permission.lowerCaseName() + "\"" + scope
                + "; an operator can grant it in the access section of the rules");
    }
}
