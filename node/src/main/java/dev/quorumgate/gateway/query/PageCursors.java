package dev.quorumgate.gateway.query;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.select.InvalidParameterException;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * Encodes and decodes page cursors. A cursor holds the sort key of a page's last group, and the next page starts after
 * that key even if the group no longer exists.
 */
final class PageCursors {
    private static final String PARAMETER = "cursor";
    private static final byte FORMAT = 1;
    private static final int HEADER_BYTES = 3 + Long.BYTES;

    private PageCursors() {}

    static String format(GroupOrder.SortKey sortKey, GroupOrder order) {
        byte[] key = sortKey.key().encoded();
        byte[] bytes = ByteBuffer.allocate(HEADER_BYTES + key.length)
                .put(FORMAT)
                .put(order.sort().cursorCode())
                .put(order.direction().cursorCode())
                .putLong(sortKey.value())
                .put(key)
                .array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    static GroupOrder.SortKey parse(String cursor, GroupOrder order) throws InvalidParameterException {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(cursor));
        } catch (IllegalArgumentException e) {
            throw invalidCursorError();
        }
        if (bytes.remaining() < HEADER_BYTES || bytes.get() != FORMAT) {
            throw invalidCursorError();
        }
        if (bytes.get() != order.sort().cursorCode()
                || bytes.get() != order.direction().cursorCode()) {
            throw new InvalidParameterException(
                    PARAMETER,
                    "this cursor belongs to a list with a different sort order; use it with the same sort and order");
        }
        long value = bytes.getLong();
        byte[] key = new byte[bytes.remaining()];
        bytes.get(key);
        try {
            return new GroupOrder.SortKey(value, GroupingKey.decode(key));
        } catch (IllegalArgumentException e) {
            throw invalidCursorError();
        }
    }

    private static InvalidParameterException invalidCursorError() {
        return new InvalidParameterException(
                PARAMETER,
                "not a cursor; use next_cursor of the previous response, or leave it out to start from the beginning");
    }
}
