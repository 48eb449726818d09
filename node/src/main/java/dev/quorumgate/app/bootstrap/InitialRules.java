package dev.quorumgate.app.bootstrap;

import dev.quorumgate.app.wiring.RulesFileSync;
import dev.quorumgate.gateway.rules.RulesFile;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.directory.DurableFile;
import dev.quorumgate.storage.directory.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides whether a node must wait for {@code --rules.file} before it serves clients. Only a node of a new or restored
 * cluster waits, because a member of an established one would stall a rolling update. A marker file makes the wait
 * survive a restart.
 */
public final class InitialRules {
    private static final long POLL_MILLIS = 100;

    private InitialRules() {}

    /** Returns whether this is the node's first start, or it has been stopped before its rules applied. */
    public static boolean isPending(Path storage, Optional<DataDirectory.Identity> identity) {
        return !DataLayout.hasNodeData(storage)
                || Files.exists(DataLayout.rulesPendingFile(storage))
                || identity.filter(each ->
                                each.origin() == DataDirectory.Identity.Origin.RESTORED && !each.hasParticipated())
                        .isPresent();
    }

    /**
     * Returns whether the node must wait, and records that. Must be called before the identity file is written.
     *
     * @throws IOException if the node must wait, and the file is invalid
     */
    public static boolean prepare(Optional<RulesFile> file, DataDirectory directory) throws IOException {
        Path marker = DataLayout.rulesPendingFile(directory.path());
        if (file.isEmpty() || !isPending(directory.path(), directory.readIdentity())) {
            Files.deleteIfExists(marker);
            return false;
        }
        file.get().requireValid();
        DurableFile.replace(marker, new byte[0]);
        return true;
    }

    /** Waits until the rules apply, unless the node has joined a cluster, whose stored rules it already uses. */
    public static void await(RulesFileSync sync, NodeIdentity identity, Consumer<String> progress)
            throws IOException, InterruptedException {
        Optional<String> reported = Optional.empty();
        while (identity.get().origin() != DataDirectory.Identity.Origin.JOINED) {
            Optional<String> reason = sync.findWaitReason();
            if (reason.isEmpty()) {
                break;
            }
            if (!reason.equals(reported)) {
                progress.accept(reason.get());
            }
            reported = reason;
            Thread.sleep(POLL_MILLIS);
        }
        Files.deleteIfExists(DataLayout.rulesPendingFile(identity.directory()));
        DurableFile.sync(identity.directory());
    }
}
