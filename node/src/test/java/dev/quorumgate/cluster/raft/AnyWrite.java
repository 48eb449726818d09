package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.state.command.TableQuota;
import java.util.Optional;

/** A write admission policy that admits every log entry. Tests override individual methods to add restrictions. */
public class AnyWrite implements WriteAdmission {
    @Override
    public Optional<String> refusesPushesBecause() {
        return Optional.empty();
    }

    @Override
    public boolean knowsEntryLimits() {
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
    public long unpackedBytesMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public void askOthers() {}

    @Override
    public Optional<String> refusesEntryBecause(int bytes) {
        return Optional.empty();
    }
}
