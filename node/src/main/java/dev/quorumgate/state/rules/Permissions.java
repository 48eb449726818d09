package dev.quorumgate.state.rules;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.SelectorMatcher;
import java.util.List;
import java.util.Optional;

/** The rights of one client under the rules. Immutable. */
public final class Permissions {
    /** The rights of all clients without an access section, and always those of the admin port. */
    public static final Permissions ALL = new Permissions(
            Rules.NONE,
            List.of(),
            List.of(new Grant(Grant.EVERYONE, GroupSelector.ALL, List.of(Permission.ADMIN))),
            SelectorMatcher.DIRECT);

    private static final int SHOWN_MAX = 300;

    private final Rules rules;
    private final List<String> userNames;
    private final List<Grant> grants;
    private final SelectorMatcher matching;

    private Permissions(Rules rules, List<String> userNames, List<Grant> grants, SelectorMatcher matching) {
        this.rules = rules;
        this.userNames = userNames;
        this.grants = grants;
        this.matching = matching;
    }

    /** Returns the rights of the client with these names. An anonymous client has no name. */
    public static Permissions of(Rules rules, List<String> userNames) {
        return rules.access().isEmpty()
                ? ALL
                : new Permissions(
                        rules,
                        userNames,
                        rules.access().stream()
                                .filter(grant ->
                                        grant.user().equals(Grant.EVERYONE) || userNames.contains(grant.user()))
                                .toList(),
                        SelectorMatcher.DIRECT);
    }

    /** Returns one right for the groups that {@link #selectors} has described, whatever the rules are now. */
    public static Permissions of(Permission permission, List<GroupSelector> selectors) {
        List<Grant> grants = selectors.stream()
                .map(selector -> new Grant(Grant.EVERYONE, selector, List.of(permission)))
                .toList();
        return new Permissions(new Rules("", List.of(), grants), List.of(), grants, SelectorMatcher.DIRECT);
    }

    /** Returns the same rights, found in another way. */
    public Permissions with(SelectorMatcher other) {
        return new Permissions(rules, userNames, grants, other);
    }

    /** Returns the selectors of the groups for which the client has a right. */
    public List<GroupSelector> selectors(Permission permission) {
        return grants.stream()
                .filter(grant -> grant.gives(permission))
                .map(Grant::selector)
                .toList();
    }

    public boolean may(Permission permission, GroupingKey key) {
        boolean isTooLong = rules.tooLong(key).isPresent();
        for (Grant grant : grants) {
            if (grant.gives(permission)
                    && !(isTooLong && grant.selector().programSize() > 0)
                    && matching.matches(grant.selector(), key)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the client has a right without any matcher. */
    public boolean mayAll(Permission permission) {
        return grants.stream()
                .anyMatch(grant ->
                        grant.gives(permission) && grant.selector().matchers().isEmpty());
    }

    /** Returns the text of the refusal; empty if the client has the right for this group. */
    public Optional<String> denial(Permission permission, GroupingKey key) {
        return may(permission, key)
                ? Optional.empty()
                : lacks(
                        permission,
                        " for group " + Utf16.cut(key.toString(), SHOWN_MAX)
                                + rules.tooLong(key)
                                        .map(why -> " (" + why + ")")
                                        .orElse(""));
    }

    /** Like {@link #denial}, for a request that concerns all groups or the node. */
    public Optional<String> denialForAll(Permission permission) {
        return mayAll(permission) ? Optional.empty() : lacks(permission, " for all groups");
    }

    /** Like {@link #denial}, for a request that is narrowed to the permitted groups. */
    public Optional<String> denialForAny(Permission permission) {
        return grants.stream().anyMatch(grant -> grant.gives(permission)) ? Optional.empty() : lacks(permission, "");
    }

    private Optional<String> lacks(Permission permission, String where) {
        return Optional.of((userNames.isEmpty()
                        ? "an anonymous client (the node has checked no password or certificate)"
                        : "user \"" + userNames.get(0) + "\"")
                + " lacks the right \"" + permission.word() + "\"" + where
                + "; an operator can grant it in the access section of the rules");
    }
}
