package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import java.util.List;

/**
 * The view model of the "Refused pushes" page, which lists the pushes that any member rejected, newest first.
 *
 * @param search the search text as the user typed it
 * @param unreachableMembers the names of the unreachable members, whose refused pushes are missing from the list
 */
public record RefusedPushesPage(String search, List<RefusedPush> rows, Paging paging, List<String> unreachableMembers) {
    public static RefusedPushesPage of(
            String search, List<RefusedPush> matches, long offset, List<String> unreachableMembers) {
        Paging paging = new Paging(offset, matches.size());
        return new RefusedPushesPage(search, paging.slice(matches), paging, unreachableMembers);
    }

    public static List<Label> visibleLabels(RefusedPush push) {
        return push.key().map(GroupRow::visibleLabels).orElse(List.of());
    }

    /** Returns a row ID that stays the same while a client repeats the same refused push. */
    public static String rowId(RefusedPush push) {
        return push.node() + "-" + push.status() + "-"
                + Long.toHexString(
                        push.hasCompleteKey() ? push.key().orElseThrow().hash64() : Hash64.of(push.request()));
    }
}
