package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.admin.VerifyReply;
import dev.quorumgate.storage.directory.NodeId;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares the data of all members at one log index, and lists the first groups that differ.
 *
 * <p>The members stream their group hashes in key order, which needs little memory.
 */
final class ReplicaVerifier {
    private static final int ATTEMPTS_MAX = 10;
    private static final int DEFAULT_DIFFERENCES = 10;
    private static final int DIFFERENCES_MAX = 1000;

    private final ClusterAdmin admin;

    ReplicaVerifier(ClusterAdmin admin) {
        this.admin = admin;
    }

    VerifyReply run(int differencesMax, CallDeadline deadline) throws Exception {
        long index = -1;
        ClusterView view = null;
        // Members retain only their latest barrier, so retry if another barrier, such as a health check's, follows
        // ours.
        for (int i = 0; i < ATTEMPTS_MAX && (view == null || !areAllAtSameBarrier(view, index)); i++) {
            index = deadline.await(admin.appendBarrier(deadline.remoteCallTimeout()));
            view = MemberPoll.collectReports(admin, index, deadline.remaining().dividedBy(2));
        }
        if (view == null || !areAllAtSameBarrier(view, index)) {
            throw Status.ABORTED
                    .withDescription("other verifications are in progress; try again")
                    .asRuntimeException();
        }
        return compareReplicas(index, view, resolveDifferenceLimit(differencesMax), deadline);
    }

    private static int resolveDifferenceLimit(int requested) {
        return requested <= 0 ? DEFAULT_DIFFERENCES : Math.min(requested, DIFFERENCES_MAX);
    }

    /**
     * Returns whether every member that has applied {@code index} reports its state hash for the barrier entry at that
     * index.
     */
    private static boolean areAllAtSameBarrier(ClusterView view, long index) {
        return view.reports().values().stream()
                .allMatch(report -> report.appliedIndex() < index || hasBarrierAt(report, index));
    }

    private static boolean hasBarrierAt(NodeReport report, long index) {
        return report.message().hasMarkedIndex() && report.message().getMarkedIndex() == index;
    }

    private VerifyReply compareReplicas(long index, ClusterView view, int differencesMax, CallDeadline deadline)
            throws IOException {
        VerifyReply.Builder reply = VerifyReply.newBuilder().setIndex(index);
        List<Member> comparable = new ArrayList<>();
        List<Member> members = view.configuration().allMembers();
        for (Member member : members) {
            VerifyReply.Member.Builder row = VerifyReply.Member.newBuilder().setName(member.name());
            Optional<NodeReport> barrierReport =
                    view.reportOf(member.id()).filter(report -> hasBarrierAt(report, index));
            if (barrierReport.isPresent()) {
                row.setStateHash(barrierReport.get().message().getMarkedHash())
                        .setGroups(barrierReport.get().message().getMarkedGroups());
                comparable.add(member);
            } else {
                row.setProblem(describeMissingHash(view, member.id(), index));
            }
            reply.addMembers(row);
        }
        boolean hashesDiffer = reply.getMembersList().stream()
                        .filter(member -> member.getProblem().isEmpty())
                        .map(VerifyReply.Member::getStateHash)
                        .distinct()
                        .count()
                > 1;
        if (hashesDiffer) {
            addDifferences(reply, members, comparable, differencesMax, deadline);
        }
        return reply.setEqual(!hashesDiffer && comparable.size() == members.size())
                .build();
    }

    private static String describeMissingHash(ClusterView view, NodeId id, long index) {
        return view.reportOf(id)
                .map(report -> "has applied " + report.appliedIndex() + " of " + index)
                .orElseGet(() -> view.unreachable().getOrDefault(id, "does not respond"));
    }

    /** Compares the members' group hashes in key order, and adds up to {@code max} differing groups to the reply. */
    private void addDifferences(
            VerifyReply.Builder reply, List<Member> members, List<Member> comparable, int max, CallDeadline deadline)
            throws IOException {
        List<DigestCursor> cursors = new ArrayList<>();
        for (Member member : members) {
            cursors.add(
                    comparable.contains(member)
                            ? new DigestCursor(admin.fetchGroupDigests(member, reply.getIndex(), deadline.remaining()))
                            : DigestCursor.NONE);
        }
        try {
            while (reply.getDifferencesCount() < max) {
                Optional<GroupDigest> next = cursors.stream()
                        .flatMap(cursor -> cursor.peek().stream())
                        .min(GroupDigest::compareKeys);
                if (next.isEmpty()) {
                    return;
                }
                VerifyReply.Difference.Builder difference = VerifyReply.Difference.newBuilder()
                        .setGroup(GroupingKey.decode(next.get().key()).toString());
                boolean differs = false;
                for (DigestCursor cursor : cursors) {
                    long hash = cursor.consumeHash(next.get());
                    difference.addHashes(hash);
                    differs |= cursor != DigestCursor.NONE && hash != next.get().hash();
                }
                if (differs) {
                    reply.addDifferences(difference);
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** A cursor over one member's group digests, in key order. */
    private static final class DigestCursor {
        static final DigestCursor NONE = new DigestCursor(List.<GroupDigest>of().iterator());

        private final Iterator<GroupDigest> iterator;
        private @Nullable GroupDigest head;

        DigestCursor(Iterator<GroupDigest> iterator) {
            this.iterator = iterator;
            advance();
        }

        Optional<GroupDigest> peek() {
            return Optional.ofNullable(head);
        }

        /**
         * Returns the member's hash of the given group and advances the cursor, or returns 0 if the member lacks the
         * group.
         */
        long consumeHash(GroupDigest group) {
            GroupDigest current = head;
            if (current == null || current.compareKeys(group) != 0) {
                return 0;
            }
            advance();
            return current.hash();
        }

        private void advance() {
            head = iterator.hasNext() ? iterator.next() : null;
        }
    }
}
