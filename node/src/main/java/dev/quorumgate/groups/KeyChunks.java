package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import java.util.ArrayList;
import java.util.List;

/** Divides many groups among small commands, so that pushes can be applied in between. */
public final class KeyChunks {
    private static final int KEYS_MAX = 500;
    private static final int KEY_BYTES_MAX = 32 << 10;

    private KeyChunks() {}

    public static List<List<GroupingKey>> of(List<GroupingKey> keys) {
        List<List<GroupingKey>> chunks = new ArrayList<>();
        int next = 0;
        while (next < keys.size()) {
            int first = next;
            for (int bytes = 0; next < keys.size() && next - first < KEYS_MAX && bytes < KEY_BYTES_MAX; next++) {
                bytes += keys.get(next).encoded().length;
            }
            chunks.add(keys.subList(first, next));
        }
        return chunks;
    }
}
