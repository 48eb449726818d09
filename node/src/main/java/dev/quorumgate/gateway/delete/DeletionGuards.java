package dev.quorumgate.gateway.delete;

import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Rejects deletions that are unauthorized or probably unintended. A failed check throws {@link RequestException}. */
final class DeletionGuards {
    private final boolean adminApiEnabled;

    DeletionGuards(boolean adminApiEnabled) {
        this.adminApiEnabled = adminApiEnabled;
    }

    /**
     * Returns the state view filtered to the groups that the client may delete and restore. Rejects a client that has
     * no delete permission.
     */
    static StateView filterDeletable(Client client, StateView view, String action) {
        Permissions permissions = client.permissions(view);
        auditAndRejectIfDenied(
                client,
                permissions.checkForAnyGroup(Permission.DELETE),
                action,
                client.request().query());
        return view.filterByPermission(permissions, Permission.DELETE);
    }

    /**
     * Writes an audit log line and rejects the request if {@code denial} is present. The denial is audited here because
     * an unauthorized request never reaches the Raft log.
     */
    static void auditAndRejectIfDenied(Client client, Optional<String> denial, String action, String detail) {
        if (denial.isPresent()) {
            AuditLog.write(client.actor(), new AuditLog.Action(action, detail), AuditLog.DENIED, 0);
        }
        AccessControl.rejectIfDenied(denial);
    }

    /**
     * Rejects a selector that matches groups of any job unless the client set {@code all=true}, to prevent deleting
     * everything by accident.
     */
    static void requireNarrowSelector(GroupDeletion request) {
        if (selectsAnyJob(request) && !request.allowsAnyJob()) {
            throw RequestException.invalidParameter(
                    SelectorParser.PARAMETER,
                    "the matchers " + request.search().selector() + " select groups of any job; add a matcher "
                            + "that excludes most groups, such as match=job=\"x\", or set all=true");
        }
    }

    /**
     * Runs the deletion checks that a dry run skips. A selector for any job requires an operator or
     * {@code --web.enable-admin-api}, and a text search requires an expected count.
     */
    void requireConfirmed(Client client, GroupDeletion request) {
        if (selectsAnyJob(request) && !canDeleteAll(client)) {
            throw new RequestException(
                            RefusalReason.FORBIDDEN,
                            "the matchers " + request.search().selector() + " select groups of any job, and deleting "
                                    + "them needs a node with --web.enable-admin-api; dry_run=true is allowed")
                    .withDetail("parameter", GroupDeletion.ALL);
        }
        if (request.isTextSearch() && request.expectedCount().isEmpty()) {
            throw RequestException.invalidParameter(
                    GroupDeletion.EXPECTED_COUNT,
                    "a word search can match more groups than intended, so set expected_count; dry_run=true shows the count");
        }
    }

    void rejectWipeBySearch(Client client, StateView deletable, SearchQuery search, List<Group> matches) {
        if (!canDeleteAll(client) && search.requiresWipePermission(matches, deletable)) {
            throw new RequestException(
                    RefusalReason.FORBIDDEN,
                    "the search finds all groups, and deleting them needs a node with --web.enable-admin-api");
        }
    }

    /**
     * Prevents {@code expected_count} from revealing groups that the client may delete but not scrape. A wrong or zero
     * count deletes nothing and is not audited, so both get the same error, which omits the actual count.
     */
    static void preventCountDisclosure(Client client, StateView deletable, GroupDeletion request) {
        OptionalLong expected = request.expectedCount();
        if (expected.isEmpty() || !hasUnreadableGroups(client.permissions(deletable), deletable)) {
            return;
        }
        if (expected.getAsLong() == 0 || request.findMatchingGroups(deletable).size() != expected.getAsLong()) {
            throw new RequestException(
                    RefusalReason.UNEXPECTED_COUNT,
                    "the expected count is 0, or a different number of groups matches; nothing was deleted");
        }
    }

    static void requireExpectedCount(OptionalLong expected, long actualCount, String itemType) {
        if (expected.orElse(actualCount) != actualCount) {
            throw countMismatchError(actualCount, itemType);
        }
    }

    static RequestException countMismatchError(long actualCount, String itemType) {
        return new RequestException(
                        RefusalReason.UNEXPECTED_COUNT,
                        actualCount + " " + itemType + " match, which is not the expected count; nothing was deleted")
                .withDetail("matching", actualCount);
    }

    private boolean canDeleteAll(Client client) {
        return adminApiEnabled || client.isOperator();
    }

    private static boolean selectsAnyJob(GroupDeletion request) {
        return !request.isTextSearch() && request.search().selector().matchesAnyJob();
    }

    static boolean hasUnreadableGroups(Permissions permissions, StateView view) {
        return !permissions.isAllowedForAll(Permission.SCRAPE)
                && view.byKey()
                                .filter(key -> !permissions.isAllowed(Permission.SCRAPE, key))
                                .size()
                        > 0;
    }
}
