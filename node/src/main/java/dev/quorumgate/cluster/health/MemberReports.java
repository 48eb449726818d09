package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** What this node has heard from the other members, which it asks once a second. Thread-safe. */
public final class MemberReports {
    /** A single late answer does not matter. */
    static final Duration RECENT = Duration.ofSeconds(3);

    /** TCP waits for at least 200 ms before it repeats a packet. */
    private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(180);

    private static final long SUSPECT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier nanos;
    private final Map<NodeId, Contact> contacts = new HashMap<>();

    private static final class Contact {
        Optional<NodeReport> report = Optional.empty();
        Optional<String> exitReason = Optional.empty();
        boolean answers;
        long answeredNanos;
        long failedNanos;
        long suspectUntilNanos;
        long quickestNanos = Long.MAX_VALUE;

        Contact(long now) {
            failedNanos = now;
            suspectUntilNanos = now;
        }
    }

    /** @param nanos a monotonic clock */
    public MemberReports(LongSupplier nanos) {
        this.nanos = nanos;
    }

    public synchronized void answered(NodeId member, NodeReport report, Duration took) {
        Contact contact = contact(member);
        if (!contact.answers) {
            contact.exitReason = Optional.empty();
        }
        contact.report = Optional.of(report);
        contact.answers = true;
        contact.answeredNanos = nanos.getAsLong();
        contact.quickestNanos = Math.min(contact.quickestNanos, took.toNanos());
        if (took.toNanos() - contact.quickestNanos >= REPEAT_NANOS) {
            contact.suspectUntilNanos = contact.answeredNanos + SUSPECT_NANOS;
        }
    }

    public synchronized void failed(NodeId member) {
        Contact contact = contact(member);
        contact.answers = false;
        contact.failedNanos = nanos.getAsLong();
        contact.suspectUntilNanos = contact.failedNanos + SUSPECT_NANOS;
    }

    public synchronized void exits(NodeId member, String reason) {
        contact(member).exitReason = Optional.of(reason);
    }

    /** Returns the last problem that a member has reported, for the time in which it is silent. */
    public synchronized Optional<String> lastProblem(NodeId member) {
        Contact contact = contact(member);
        return contact.exitReason.or(() -> contact.report.flatMap(NodeReport::impairedBecause));
    }

    synchronized Optional<NodeReport> report(NodeId member, Duration ageMax) {
        Contact contact = contact(member);
        return contact.report.filter(any -> nanos.getAsLong() - contact.answeredNanos <= ageMax.toNanos());
    }

    /** Whether a member keeps answering, and says that it cannot connect to this node. Right after a cut, its word may be outdated. */
    synchronized boolean cannotReach(NodeId member, NodeId self) {
        return nanos.getAsLong() - contact(member).failedNanos > RECENT.toNanos()
                && report(member, RECENT)
                        .filter(report -> report.cannotReach(self))
                        .isPresent();
    }

    synchronized boolean answers(NodeId member) {
        return contact(member).answers;
    }

    /** Whether a recent answer was late or missing. */
    synchronized boolean isSuspect(NodeId member) {
        return contact(member).suspectUntilNanos - nanos.getAsLong() > 0;
    }

    synchronized void keepOnly(Set<NodeId> members) {
        contacts.keySet().retainAll(members);
    }

    private Contact contact(NodeId member) {
        return contacts.computeIfAbsent(member, any -> new Contact(nanos.getAsLong()));
    }
}
