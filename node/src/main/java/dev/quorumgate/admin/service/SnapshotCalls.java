package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.CallForwarder;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.CreateSnapshotReply;
import dev.quorumgate.proto.admin.CreateSnapshotRequest;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Handles the RPC that takes a Raft snapshot on one member or on all members. */
final class SnapshotCalls {
    private final ClusterAdmin admin;
    private final CallForwarder forwarder;

    SnapshotCalls(ClusterAdmin admin, CallForwarder forwarder) {
        this.admin = admin;
        this.forwarder = forwarder;
    }

    CreateSnapshotReply createSnapshot(CreateSnapshotRequest request, CallDeadline deadline) throws Exception {
        if (!request.getName().isEmpty()) {
            return forwarder.callMember(
                    request.getName(),
                    AdminServiceGrpc.getCreateSnapshotMethod(),
                    request,
                    deadline,
                    this::createLocalSnapshot);
        }
        List<CompletableFuture<CreateSnapshotReply>> futures = new ArrayList<>();
        for (Member member : admin.configuration().allMembers()) {
            futures.add(CompletableFuture.supplyAsync(
                    () -> createMemberSnapshot(member, deadline),
                    newThreadPerTaskExecutor("snapshot-of-" + member.name())));
        }
        CreateSnapshotReply.Builder reply = CreateSnapshotReply.newBuilder();
        for (CompletableFuture<CreateSnapshotReply> future : futures) {
            reply.addAllSnapshots(future.join().getSnapshotsList());
        }
        return reply.build();
    }

    private CreateSnapshotReply createMemberSnapshot(Member member, CallDeadline deadline) {
        CreateSnapshotRequest request =
                CreateSnapshotRequest.newBuilder().setName(member.name()).build();
        try {
            return forwarder.callMember(
                    member.name(),
                    AdminServiceGrpc.getCreateSnapshotMethod(),
                    request,
                    deadline,
                    this::createLocalSnapshot);
        } catch (Exception e) {
            String problem = String.valueOf(Futures.unwrap(e).getMessage());
            return toReply(CreateSnapshotReply.Snapshot.newBuilder()
                    .setName(member.name())
                    .setIndex(-1)
                    .setProblem(problem));
        }
    }

    private CreateSnapshotReply createLocalSnapshot(CallDeadline deadline) throws Exception {
        long startNanos = System.nanoTime();
        long index = deadline.await(admin.takeSnapshot(deadline.remaining()));
        return toReply(CreateSnapshotReply.Snapshot.newBuilder()
                .setName(admin.self().name())
                .setIndex(index)
                .setMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)));
    }

    private static CreateSnapshotReply toReply(CreateSnapshotReply.Snapshot.Builder snapshot) {
        return CreateSnapshotReply.newBuilder().addSnapshots(snapshot).build();
    }

    /**
     * Returns an executor that runs each task on a new thread, in the current gRPC context. A thread per member is used
     * because members are few and each call blocks.
     */
    private static java.util.concurrent.Executor newThreadPerTaskExecutor(String name) {
        Context context = Context.current();
        return task -> {
            Thread thread = new Thread(context.wrap(task), name);
            thread.setDaemon(true);
            thread.start();
        };
    }
}
