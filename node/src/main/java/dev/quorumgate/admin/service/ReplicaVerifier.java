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
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the data of all members at one log index, and lists the first groups that differ. */
final class ReplicaVerifier {
    private static final int TRIES = 10;
    private static final int DIFFERENCES = 10;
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
        for (int i = 0; i < TRIES && (view == null || !isOfOneMark(view, index)); i++) {
            index = deadline.await(admin.mark(deadline.leftForAnother()));
            view = MemberPoll.ask(admin, index, deadline.left().dividedBy(2));
        }
        if (view == null || !isOfOneMark(view, index)) {
            throw Status.ABORTED
                    .withDescription("other verifications are in progress; try again")
                    .asRuntimeException();
        }
        return compared(index, view, limit(differencesMax), deadline);
    }

    private static int limit(int wanted) {
        return wanted <= 0 ? DIFFERENCES : Math.min(wanted, DIFFERENCES_MAX);
    }

    /**
     * Returns whether every member that has applied {@code index} reports its state hash for the barrier entry at that
     * index.
     */
    private static boolean isOfOneMark(ClusterView view, long index) {
        return view.reports().values().stream()
                .allMatch(report -> report.appliedIndex() < index || isMarkedAt(report, index));
    }

    private static boolean isMarkedAt(NodeReport report, long index) {
        return report.message().hasMarkedIndex() && report.message().getMarkedIndex() == index;
    }

    private VerifyReply compared(long index, ClusterView view, int differencesMax, CallDeadline deadline)
            throws IOException {
        VerifyReply.Builder reply = VerifyReply.newBuilder().setIndex(index);
        List<Member> comparable = new ArrayList<>();
        List<Member> members = view.configuration().all();
        for (Member member : members) {
            VerifyReply.Member.Builder row = VerifyReply.Member.newBuilder().setName(member.name());
            Optional<NodeReport> marked = view.of(member.id()).filter(report -> isMarkedAt(report, index));
            if (marked.isPresent()) {
                row.setStateHash(marked.get().message().getMarkedHash())
                        .setGroups(marked.get().message().getMarkedGroups());
                comparable.add(member);
            } else {
                row.setProblem(problem(view, member.id(), index));
            }
            reply.addMembers(row);
        }
        boolean differ = reply.getMembersList().stream()
                        .filter(member -> member.getProblem().isEmpty())
                        .map(VerifyReply.Member::getStateHash)
                        .distinct()
                        .count()
                > 1;
        sendResults(reply, comparable, index);
        if (differ) {
            addDifferences(reply, members, comparable, differencesMax, deadline);
        }
        return reply.setEqual(!differ && comparable.size() == members.size()).build();
    }

    /**
     * Notifies each compared member whether its data matches the majority's, so that the member raises or clears its
     * alarm.
     */
    private void sendResults(VerifyReply.Builder reply, List<Member> compared, long index) {
        Map<String, Long> hashes = reply.getMembersList().stream()
                .filter(row -> row.getProblem().isEmpty())
                .collect(Collectors.toMap(VerifyReply.Member::getName, VerifyReply.Member::getStateHash));
        for (Member member : compared) {
            Long own = hashes.get(member.name());
            long same =
                    hashes.values().stream().filter(hash -> hash.equals(own)).count();
            admin.sendComparison(member, same * 2 > compared.size(), index);
        }
    }

    private static String problem(ClusterView view, NodeId id, long index) {
        return view.of(id)
                .map(report -> "has applied " + report.appliedIndex() + " of " + index)
                .orElseGet(() -> view.silent().getOrDefault(id, "does not respond"));
    }

    /** Compares the members' group hashes in key order, and adds up to {@code max} differing groups to the reply. */
    private void addDifferences(
            VerifyReply.Builder reply, List<Member> members, List<Member> asked, int max, CallDeadline deadline)
            throws IOException {
        List<Digests> digests = new ArrayList<>();
        for (Member member : members) {
            digests.add(
                    asked.contains(member)
                            ? new Digests(admin.digestsOf(member, reply.getIndex(), deadline.left()))
                            : Digests.NONE);
        }
        try {
            while (reply.getDifferencesCount() < max) {
                Optional<GroupDigest> next =
                        digests.stream().flatMap(each -> each.first().stream()).min(GroupDigest::compareKeys);
                if (next.isEmpty()) {
                    return;
                }
                VerifyReply.Difference.Builder difference = VerifyReply.Difference.newBuilder()
                        .setGroup(GroupingKey.decode(next.get().key()).toString());
                boolean differs = false;
                for (Digests each : digests) {
                    long hash = each.take(next.get());
                    difference.addHashes(hash);
                    differs |= each != Digests.NONE && hash != next.get().hash();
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
    private static final class Digests {
        static final Digests NONE = new Digests(List.<GroupDigest>of().iterator());

        private final Iterator<GroupDigest> rest;
        private @Nullable GroupDigest first;

        Digests(Iterator<GroupDigest> rest) {
            this.rest = rest;
            advance();
        }

        Optional<GroupDigest> first() {
            return Optional.ofNullable(first);
        }

        /**
         * Returns the member's hash of the given group and advances the cursor, or returns 0 if the member lacks the
         * group.
         */
        long take(GroupDigest group) {
            GroupDigest mine = first;
            if (mine == null || mine.compareKeys(group) != 0) {
                return 0;
            }
            advance();
            return mine.hash();
        }

        private void advance() {
            first = rest.hasNext() ? rest.next() : null;
        }
    }
}
