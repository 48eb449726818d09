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

/** Refuses deletions that a client may not make, or probably does not mean. Each method throws {@link RequestException}. */
final class DeletionGuards {
    private final boolean adminApi;

    DeletionGuards(boolean adminApi) {
        this.adminApi = adminApi;
    }

    /** Returns the part of a view that the client may delete and restore. */
    static StateView deletable(Client client, StateView view, String action) {
        Permissions permissions = client.permissions(view);
        refuseAndAudit(
                client,
                permissions.denialForAny(Permission.DELETE),
                action,
                client.request().query());
        return view.permitted(permissions, Permission.DELETE);
    }

    /** No command reaches the log without the right, so the denial is audited here. */
    static void refuseAndAudit(Client client, Optional<String> denial, String action, String detail) {
        if (denial.isPresent()) {
            AuditLog.write(client.actor(), new AuditLog.Action(action, detail), AuditLog.DENIED, 0);
        }
        AccessControl.refuse(denial);
    }

    /** Refuses to delete everything by mistake. */
    static void requireNarrow(GroupDeletion request) {
        if (selectsAnyJob(request) && !request.meansAnyJob()) {
            throw RequestException.invalid(
                    SelectorParser.PARAMETER,
                    "the matchers " + request.search().selector() + " select groups of any job; add a matcher "
                            + "that excludes most groups, such as match=job=\"x\", or set all=true");
        }
    }

    /** Checks what a dry run does not need: the flag for groups of any job, and the count for words. */
    void requireConfirmed(Client client, GroupDeletion request) {
        if (selectsAnyJob(request) && !mayDeleteAll(client)) {
            throw new RequestException(
                            RefusalReason.FORBIDDEN,
                            "the matchers " + request.search().selector() + " select groups of any job, and deleting "
                                    + "them needs a node with --web.enable-admin-api; dry_run=true is allowed")
                    .with("parameter", GroupDeletion.ALL);
        }
        if (request.hasWords() && request.expectedCount().isEmpty()) {
            throw RequestException.invalid(
                    GroupDeletion.EXPECTED_COUNT,
                    "a word search can match more groups than intended, so set expected_count; dry_run=true shows the count");
        }
    }

    void refuseWipeBySearch(Client client, StateView deletable, SearchQuery search, List<Group> found) {
        if (!mayDeleteAll(client) && search.amountsToWipe(found, deletable)) {
            throw new RequestException(
                    RefusalReason.FORBIDDEN,
                    "the search finds all groups, and deleting them needs a node with --web.enable-admin-api");
        }
    }

    /** A count that is wrong or 0 deletes nothing and leaves no trace. So its answer must not depend on groups that the client may not scrape. */
    static void requireSight(Client client, StateView deletable, GroupDeletion request) {
        OptionalLong expected = request.expectedCount();
        if (expected.isEmpty() || !hidesAny(client.permissions(deletable), deletable)) {
            return;
        }
        if (expected.getAsLong() == 0 || request.find(deletable).size() != expected.getAsLong()) {
            throw new RequestException(
                    RefusalReason.UNEXPECTED_COUNT,
                    "the expected count is 0, or a different number of groups matches; nothing was deleted");
        }
    }

    static void requireCount(OptionalLong expected, long matching, String noun) {
        if (expected.orElse(matching) != matching) {
            throw unexpectedCount(matching, noun);
        }
    }

    static RequestException unexpectedCount(long matching, String noun) {
        return new RequestException(
                        RefusalReason.UNEXPECTED_COUNT,
                        matching + " " + noun + " match, which is not the expected count; nothing was deleted")
                .with("matching", matching);
    }

    private boolean mayDeleteAll(Client client) {
        return adminApi || client.isOperator();
    }

    private static boolean selectsAnyJob(GroupDeletion request) {
        return !request.hasWords() && request.search().selector().choosesAnyJob();
    }

    static boolean hidesAny(Permissions permissions, StateView view) {
        return !permissions.mayAll(Permission.SCRAPE)
                && view.byKey()
                                .filter(key -> !permissions.may(Permission.SCRAPE, key))
                                .size()
                        > 0;
    }
}
