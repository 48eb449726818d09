package dev.quorumgate.app.bootstrap;

import dev.quorumgate.gateway.rules.RulesFile;
import dev.quorumgate.gateway.rules.RulesFileSync;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.view.StateView;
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

    /** Returns whether the node is new or restored, or has been stopped before its rules applied. */
    public static boolean isPending(Path storage) {
        return !DataLayout.hasNodeData(storage) || Files.exists(DataLayout.rulesPendingFile(storage));
    }

    /**
     * Returns whether the node must wait, and records that. Must be called before the identity file is written.
     *
     * @throws IOException if the node must wait, and the file is invalid
     */
    public static boolean prepare(Optional<RulesFile> file, DataDirectory directory) throws IOException {
        Path marker = DataLayout.rulesPendingFile(directory.path());
        if (file.isEmpty() || !isPending(directory.path())) {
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
        if (identity.get().origin() != DataDirectory.Identity.Origin.JOINED) {
            sync.startWaiting();
        }
        for (Optional<String> reason = sync.findWaitReason(); reason.isPresent(); reason = sync.findWaitReason()) {
            if (!reason.equals(reported)) {
                progress.accept(reason.get());
            }
            reported = reason;
            Thread.sleep(POLL_MILLIS);
        }
        Files.deleteIfExists(DataLayout.rulesPendingFile(identity.directory()));
        DurableFile.sync(identity.directory());
    }

    /**
     * Returns a view with the file's rules, by which a waiting node authorizes and parses requests. It counts as not
     * loaded, because it lacks the stored groups.
     */
    public static StateView provisionalView(RulesFile file) {
        return CommandExecutor.dryRun(StateView.EMPTY, new Command.SetRules(file.lastValidRules()))
                .next()
                .withAppliedIndex(StateView.EMPTY.position().appliedIndex());
    }
}
