package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.state.command.TableQuota;
import java.util.Optional;

/** A write admission policy that admits every log entry. Tests override individual methods to add restrictions. */
public class AllowAllAdmission implements WriteAdmission {
    @Override
    public Optional<String> pushRejectionReason() {
        return Optional.empty();
    }

    @Override
    public boolean hasEntryLimits() {
        return true;
    }

    @Override
    public boolean isClockSettled() {
        return true;
    }

    @Override
    public int commonFormat() {
        return Integer.MAX_VALUE;
    }

    @Override
    public TableQuota tableQuota() {
        return TableQuota.UNLIMITED;
    }

    @Override
    public long trashBytesMax() {
        return 0;
    }

    @Override
    public long uncompressedBytesMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public void requestMemberLimits() {}

    @Override
    public Optional<String> entryRejectionReason(int bytes) {
        return Optional.empty();
    }
}
