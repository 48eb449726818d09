package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.ChunkedOutputStream;
import dev.quorumgate.admin.service.base.OperatorIdentity;
import dev.quorumgate.cluster.model.BackupSource;
import dev.quorumgate.cluster.model.NodeException;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.proto.admin.BackupPart;
import io.grpc.Status;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the RPC that streams a backup from this node. Only one backup runs at a time, because each reads the whole
 * store.
 */
final class BackupCalls {
    private static final Logger logger = LoggerFactory.getLogger(BackupCalls.class);

    private static final AuditLog.Action BACKUP = new AuditLog.Action("backup", "all groups");

    private final BackupSource source;
    private final Semaphore permit = new Semaphore(1);

    BackupCalls(BackupSource source) {
        this.source = source;
    }

    void streamBackup(boolean allowStale, FlowControlledStream<BackupPart> out)
            throws NodeException, InterruptedException {
        if (!permit.tryAcquire()) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(
                            "this node is already streaming a backup; retry when it has finished, or use another node")
                    .asRuntimeException();
        }
        try {
            ChunkedOutputStream<BackupPart> chunks = new ChunkedOutputStream<>(
                    out, bytes -> BackupPart.newBuilder().setBytes(bytes).build());
            long groups = source.writeTo(chunks, allowStale);
            chunks.flush();
            AuditLog.write(OperatorIdentity.current(), BACKUP, AuditLog.DONE, groups);
        } catch (FlowControlledStream.CallAbandonedException e) {
            AuditLog.write(OperatorIdentity.current(), BACKUP, AuditLog.UNKNOWN, 0);
            throw e;
        } catch (IOException e) {
            AuditLog.write(OperatorIdentity.current(), BACKUP, AuditLog.UNKNOWN, 0);
            logger.warn("a backup was aborted: {}", e.getMessage());
            throw Status.UNAVAILABLE
                    .withDescription(e.getMessage())
                    .withCause(e)
                    .asRuntimeException();
        } finally {
            permit.release();
        }
    }
}
