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
    private final CallForwarder forwarding;

    SnapshotCalls(ClusterAdmin admin, CallForwarder forwarding) {
        this.admin = admin;
        this.forwarding = forwarding;
    }

    CreateSnapshotReply createSnapshot(CreateSnapshotRequest request, CallDeadline deadline) throws Exception {
        if (!request.getName().isEmpty()) {
            return forwarding.by(
                    request.getName(), AdminServiceGrpc.getCreateSnapshotMethod(), request, deadline, this::here);
        }
        List<CompletableFuture<CreateSnapshotReply>> asked = new ArrayList<>();
        for (Member member : admin.configuration().all()) {
            asked.add(CompletableFuture.supplyAsync(
                    () -> of(member, deadline), inContext("snapshot-of-" + member.name())));
        }
        CreateSnapshotReply.Builder reply = CreateSnapshotReply.newBuilder();
        for (CompletableFuture<CreateSnapshotReply> each : asked) {
            reply.addAllSnapshots(each.join().getSnapshotsList());
        }
        return reply.build();
    }

    private CreateSnapshotReply of(Member member, CallDeadline deadline) {
        CreateSnapshotRequest request =
                CreateSnapshotRequest.newBuilder().setName(member.name()).build();
        try {
            return forwarding.by(
                    member.name(), AdminServiceGrpc.getCreateSnapshotMethod(), request, deadline, this::here);
        } catch (Exception e) {
            String problem = String.valueOf(Futures.cause(e).getMessage());
            return reply(CreateSnapshotReply.Snapshot.newBuilder()
                    .setName(member.name())
                    .setIndex(-1)
                    .setProblem(problem));
        }
    }

    private CreateSnapshotReply here(CallDeadline deadline) throws Exception {
        long begun = System.nanoTime();
        long index = deadline.await(admin.snapshot(deadline.left()));
        return reply(CreateSnapshotReply.Snapshot.newBuilder()
                .setName(admin.self().name())
                .setIndex(index)
                .setMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun)));
    }

    private static CreateSnapshotReply reply(CreateSnapshotReply.Snapshot.Builder one) {
        return CreateSnapshotReply.newBuilder().addSnapshots(one).build();
    }

    /**
     * Returns an executor that runs each task on a new thread, in the current gRPC context. A thread per member is used
     * because members are few and each call blocks.
     */
    private static java.util.concurrent.Executor inContext(String name) {
        Context context = Context.current();
        return task -> {
            Thread thread = new Thread(context.wrap(task), name);
            thread.setDaemon(true);
            thread.start();
        };
    }
}
