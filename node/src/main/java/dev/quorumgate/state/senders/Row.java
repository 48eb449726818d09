package dev.quorumgate.state.senders;

import org.jspecify.annotations.Nullable;

/** The values of one {@link Sender} while an export changes them. */
public interface Row {
    byte @Nullable [] get(long key);

    void put(long key, byte[] value);
}
