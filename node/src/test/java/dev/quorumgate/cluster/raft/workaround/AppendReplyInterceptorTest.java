package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that a follower never acknowledges entries that it has not written, and does not make the leader resend
 * entries needlessly.
 */
class AppendReplyInterceptorTest {
    private final RecordingCall<Object, Object> recordedCall = new RecordingCall<>();
    private final List<AppendEntriesRequestProto> received = new ArrayList<>();
    private final AtomicReference<ServerCall<Object, Object>> call = new AtomicReference<>();
    private volatile long committed = 3;
    private volatile long flushed = 5;
    private long nanos;
    private ServerCall.Listener<Object> leader;

    @BeforeEach
    void openInterceptedCall() {
        AppendReplyInterceptor.LogIndexes log = new AppendReplyInterceptor.LogIndexes() {
            @Override
            public long commitIndex() {
                return committed;
            }

            @Override
            public long flushIndex() {
                return flushed;
            }
        };
        leader = new AppendReplyInterceptor(log, () -> nanos)
                .interceptCall(recordedCall, new Metadata(), (corrected, headers) -> {
                    call.set(corrected);
                    return new ServerCall.Listener<>() {
                        @Override
                        public void onMessage(Object message) {
                            received.add((AppendEntriesRequestProto) message);
                        }
                    };
                });
    }

    @Test
    void acknowledgesOnlyEntriesOnDisk() {
        leader.onMessage(appendRequest(4, 5));
        sendReply(AppendResult.SUCCESS, 5, 6);

        assertThat(matchIndices()).containsExactly(5L);
    }

    @Test
    void delaysReplyUntilEntriesAreOnDisk() {
        leader.onMessage(appendRequest(4, 6));
        sendReply(AppendResult.SUCCESS, 6, 7);
        call.get().close(Status.OK, new Metadata());
        assertThat(recordedCall.responses).isEmpty();
        assertThat(recordedCall.closeStatuses).isEmpty();

        flushed = 6;

        Awaitility.await().until(() -> !recordedCall.closeStatuses.isEmpty());
        assertThat(matchIndices()).containsExactly(6L);
    }

    @Test
    void capsCommitIndexOfRequestWithoutPreviousEntry() {
        committed = -1;

        leader.onMessage(
                AppendEntriesRequestProto.newBuilder().setLeaderCommit(4).build());
        leader.onMessage(appendRequest(0, 1).toBuilder()
                .clearPreviousLog()
                .setLeaderCommit(4)
                .build());
        leader.onMessage(appendRequest(2, 3).toBuilder().setLeaderCommit(4).build());

        assertThat(received)
                .extracting(AppendEntriesRequestProto::getLeaderCommit)
                .containsExactly(-1L, 1L, 4L);
    }

    @Test
    void skipsEntriesThatAreAlreadyCommitted() {
        leader.onMessage(appendRequest(2, 5));

        assertThat(received).hasSize(1);
        assertThat(received.get(0).getEntriesList())
                .extracting(LogEntryProto::getIndex)
                .containsExactly(4L, 5L);
        assertThat(received.get(0).getPreviousLog()).isEqualTo(termIndex(3));
    }

    @Test
    void acknowledgesRequestWithOnlyCommittedEntries() {
        leader.onMessage(appendRequest(1, 2));
        sendReply(AppendResult.INCONSISTENCY, -1, 4);

        assertThat(received.get(0).getEntriesCount()).isEqualTo(2);
        assertThat(replyResults()).containsExactly(AppendResult.SUCCESS);
        assertThat(matchIndices()).containsExactly(2L);
    }

    @Test
    void reportsSameLogGapOnlyOnce() {
        leader.onMessage(appendRequest(7, 7));
        leader.onMessage(appendRequest(8, 9));
        sendReply(AppendResult.INCONSISTENCY, -1, 6);
        sendReply(AppendResult.INCONSISTENCY, -1, 6);

        assertThat(replyResults()).containsExactly(AppendResult.INCONSISTENCY, AppendResult.SUCCESS);
        assertThat(matchIndices()).containsExactly(-1L, -1L);
    }

    @Test
    void reportsLogGapAgainIfGapPersists() {
        for (int i = 0; i < 10; i++) {
            leader.onMessage(appendRequest(7, 7));
            sendReply(AppendResult.INCONSISTENCY, -1, 6);
        }

        assertThat(replyResults())
                .filteredOn(AppendResult.INCONSISTENCY::equals)
                .hasSize(2);
    }

    @Test
    void brieflyToleratesHeartbeatThatOvertakesEntries() {
        leader.onMessage(appendRequest(6, 6));
        call.get().sendMessage(rejectedHeartbeatReply());
        assertThat(replyResults()).containsExactly(AppendResult.SUCCESS);

        nanos += TimeUnit.MILLISECONDS.toNanos(250);
        call.get().sendMessage(rejectedHeartbeatReply());

        assertThat(replyResults()).containsExactly(AppendResult.SUCCESS, AppendResult.INCONSISTENCY);
    }

    /** Without this acknowledgment, a leader whose connection broke would wait forever for the lost reply. */
    @Test
    void heartbeatReplyAcknowledgesPreviousEntryIfOnDisk() {
        leader.onMessage(heartbeatAfterIndex(5));
        call.get().sendMessage(successfulHeartbeatReply());
        leader.onMessage(heartbeatAfterIndex(6)); // entry 6 is not on disk yet
        call.get().sendMessage(successfulHeartbeatReply());

        assertThat(matchIndices()).containsExactly(5L, -1L);
    }

    private static AppendEntriesRequestProto heartbeatAfterIndex(long index) {
        return AppendEntriesRequestProto.newBuilder()
                .setPreviousLog(termIndex(index))
                .build();
    }

    private static AppendEntriesReplyProto successfulHeartbeatReply() {
        return AppendEntriesReplyProto.newBuilder()
                .setIsHearbeat(true)
                .setResult(AppendResult.SUCCESS)
                .setMatchIndex(-1)
                .build();
    }

    private List<AppendResult> replyResults() {
        return replies().stream().map(AppendEntriesReplyProto::getResult).toList();
    }

    private List<Long> matchIndices() {
        return replies().stream().map(AppendEntriesReplyProto::getMatchIndex).toList();
    }

    private List<AppendEntriesReplyProto> replies() {
        return recordedCall.responses.stream()
                .map(AppendEntriesReplyProto.class::cast)
                .toList();
    }

    private void sendReply(AppendResult result, long matchIndex, long nextIndex) {
        call.get()
                .sendMessage(AppendEntriesReplyProto.newBuilder()
                        .setResult(result)
                        .setMatchIndex(matchIndex)
                        .setNextIndex(nextIndex)
                        .build());
    }

    private static AppendEntriesReplyProto rejectedHeartbeatReply() {
        return AppendEntriesReplyProto.newBuilder()
                .setIsHearbeat(true)
                .setResult(AppendResult.INCONSISTENCY)
                .setNextIndex(6)
                .build();
    }

    private static AppendEntriesRequestProto appendRequest(long first, long last) {
        return AppendEntriesRequestProto.newBuilder()
                .setPreviousLog(termIndex(first - 1))
                .addAllEntries(LongStream.rangeClosed(first, last)
                        .mapToObj(index -> LogEntryProto.newBuilder()
                                .setTerm(1)
                                .setIndex(index)
                                .build())
                        .toList())
                .build();
    }

    private static TermIndexProto termIndex(long index) {
        return TermIndexProto.newBuilder().setTerm(1).setIndex(index).build();
    }
}
