package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Which members answer this node. Without a leader, that replaces the figures of the leader. Thread-safe.
 */
public final class MemberContacts {
    /** A longer pause means that this node has stopped asking the member, because it was removed. */
    private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier nanos;
    private final Map<String, Contact> contacts = new HashMap<>();

    private record Contact(long askedNanos, long silentSinceNanos, boolean hasAnswered) {}

    /** @param nanos a monotonic clock */
    public MemberContacts(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Records the end of a request to a member. */
    public synchronized void record(Member member, boolean hasAnswered) {
        long now = nanos.getAsLong();
        forgetOld(now);
        Contact before = contacts.get(member.name());
        long since = hasAnswered || before == null ? now : before.silentSinceNanos;
        contacts.put(member.name(), new Contact(now, since, hasAnswered));
    }

    /** Returns for how long each member that this node is asking has not answered, by name; zero if it answers. */
    synchronized Map<String, Duration> silences() {
        long now = nanos.getAsLong();
        forgetOld(now);
        Map<String, Duration> silences = new TreeMap<>();
        contacts.forEach((name, contact) ->
                silences.put(name, Duration.ofNanos(contact.hasAnswered ? 0 : now - contact.silentSinceNanos)));
        return silences;
    }

    /** Returns whether a member has answered the latest request. */
    synchronized boolean answers(Member member) {
        forgetOld(nanos.getAsLong());
        Contact contact = contacts.get(member.name());
        return contact != null && contact.hasAnswered;
    }

    private void forgetOld(long now) {
        contacts.values().removeIf(contact -> now - contact.askedNanos > PAUSE_MAX_NANOS);
    }
}
