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
    private static final int HEAD_BYTES = 3 + Long.BYTES;

    private PageCursors() {}

    static String format(GroupOrder.Place place, GroupOrder order) {
        byte[] key = place.key().encoded();
        byte[] bytes = ByteBuffer.allocate(HEAD_BYTES + key.length)
                .put(FORMAT)
                .put(order.sort().code())
                .put(order.direction().code())
                .putLong(place.value())
                .put(key)
                .array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    static GroupOrder.Place parse(String cursor, GroupOrder order) throws InvalidParameterException {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(cursor));
        } catch (IllegalArgumentException e) {
            throw unknown();
        }
        if (bytes.remaining() < HEAD_BYTES || bytes.get() != FORMAT) {
            throw unknown();
        }
        if (bytes.get() != order.sort().code()
                || bytes.get() != order.direction().code()) {
            throw new InvalidParameterException(
                    PARAMETER,
                    "this cursor belongs to a list with a different sort order; use it with the same sort and order");
        }
        long value = bytes.getLong();
        byte[] key = new byte[bytes.remaining()];
        bytes.get(key);
        try {
            return new GroupOrder.Place(value, GroupingKey.decode(key));
        } catch (IllegalArgumentException e) {
            throw unknown();
        }
    }

    private static InvalidParameterException unknown() {
        return new InvalidParameterException(
                PARAMETER,
                "not a cursor; use next_cursor of the previous response, or leave it out to start from the beginning");
    }
}
