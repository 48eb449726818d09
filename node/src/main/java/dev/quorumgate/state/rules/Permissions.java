package dev.quorumgate.state.rules;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.List;
import java.util.Optional;

/** The permissions that the rules grant to one client. Immutable. */
public final class Permissions {
    /** Unrestricted access, which applies to the admin port, and to identified users if the rules have no access section. */
    public static final Permissions ALL = new Permissions(
            Rules.NONE,
            List.of(),
            List.of(new Grant(Grant.EVERYONE, GroupSelector.ALL, List.of(Permission.ADMIN))),
            SelectorMatcher.DIRECT,
            true);

    /** No access, for reads on a node that does not know the access rules. */
    public static final Permissions NONE =
            new Permissions(Rules.NONE, List.of(), List.of(), SelectorMatcher.DIRECT, false);

    private static final Permissions ALL_WITHOUT_DETAILS = ALL.withoutDetails();

    private static final int DISPLAYED_KEY_LENGTH_MAX = 300;

    private final Rules rules;
    private final List<String> userNames;
    private final List<Grant> grants;
    private final SelectorMatcher matcher;
    private final boolean allowsDetails;

    private Permissions(
            Rules rules, List<String> userNames, List<Grant> grants, SelectorMatcher matcher, boolean allowsDetails) {
        this.rules = rules;
        this.userNames = userNames;
        this.grants = grants;
        this.matcher = matcher;
        this.allowsDetails = allowsDetails;
    }

    /** Returns the permissions of the client with the given user names. The list is empty for an anonymous client. */
    public static Permissions of(Rules rules, List<String> userNames) {
        return rules.access().isEmpty()
                ? (userNames.isEmpty() ? ALL_WITHOUT_DETAILS : ALL)
                : new Permissions(
                        rules,
                        userNames,
                        rules.access().stream()
                                .filter(grant ->
                                        grant.user().equals(Grant.EVERYONE) || userNames.contains(grant.user()))
                                .toList(),
                        SelectorMatcher.DIRECT,
                        true);
    }

    /** Recreates a single permission from an earlier result of {@link #selectors}, regardless of the current rules. */
    public static Permissions of(Permission permission, List<GroupSelector> selectors) {
        List<Grant> grants = selectors.stream()
                .map(selector -> new Grant(Grant.EVERYONE, selector, List.of(permission)))
                .toList();
        return new Permissions(new Rules("", List.of(), grants), List.of(), grants, SelectorMatcher.DIRECT, false);
    }

    /** Returns a copy that evaluates selectors with the given matcher. */
    public Permissions with(SelectorMatcher newMatcher) {
        return new Permissions(rules, userNames, grants, newMatcher, allowsDetails);
    }

    /** Returns a copy that {@linkplain #canReadDetails can read no details}. */
    public Permissions withoutDetails() {
        return new Permissions(rules, userNames, grants, matcher, false);
    }

    /** Returns the rules that grant these permissions, or no rules if access is unrestricted. */
    public Rules rules() {
        return rules;
    }

    /** Returns the selectors of the groups for which the client has the permission. */
    public List<GroupSelector> selectors(Permission permission) {
        return grants.stream()
                .filter(grant -> grant.allows(permission))
                .map(Grant::selector)
                .toList();
    }

    public boolean isAllowed(Permission permission, GroupingKey key) {
        boolean isTooLong = rules.checkKeyLength(key).isPresent();
        for (Grant grant : grants) {
            if (grant.allows(permission)
                    && !(isTooLong && grant.selector().programSize() > 0)
                    && matcher.matches(grant.selector(), key)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the client has the permission for all groups, through a grant without label matchers. */
    public boolean isAllowedForAll(Permission permission) {
        return grants.stream()
                .anyMatch(grant ->
                        grant.allows(permission) && grant.selector().matchers().isEmpty());
    }

    /** Returns whether a single grant certainly gives the permission for every group that the selector can match. */
    public boolean isAllowedForAll(Permission permission, GroupSelector selector) {
        return grants.stream()
                .anyMatch(grant -> grant.allows(permission) && grant.selector().includes(selector));
    }

    /**
     * Returns whether the client may read a group's run output, rejected lines and client addresses. They often contain
     * secrets, so an anonymous client needs an explicit grant of {@code admin}.
     */
    public boolean canReadDetails(GroupingKey key) {
        return allowsDetails && isAllowed(permissionForDetails(), key);
    }

    public boolean canReadAllDetails() {
        return allowsDetails && isAllowedForAll(permissionForDetails());
    }

    private Permission permissionForDetails() {
        return userNames.isEmpty() ? Permission.ADMIN : Permission.PUSH;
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
        return grants.stream().anyMatch(grant -> grant.allows(permission))
                ? Optional.empty()
                : formatDenial(permission, "");
    }

    private Optional<String> formatDenial(Permission permission, String scope) {
        return Optional.of((userNames.isEmpty()
                        ? "an anonymous client (the node has checked no password or certificate)"
                        : "user \"" + userNames.get(0) + "\"")
                + " lacks the right \"" + permission.lowerCaseName() + "\"" + scope
                + "; an operator can grant it in the access section of the rules");
    }
}
