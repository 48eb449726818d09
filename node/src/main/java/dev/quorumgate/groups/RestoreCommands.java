package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Restores any number of groups with several small commands. */
public final class RestoreCommands {
    private RestoreCommands() {}

    /** Appends one command after the other. If one fails, the groups before it stay restored. */
    public static CompletableFuture<Outcome.Restored> run(
            List<GroupingKey> keys, PushRules rules, Function<Command, CompletableFuture<Outcome>> append) {
        CompletableFuture<Outcome.Restored> total = CompletableFuture.completedFuture(Outcome.Restored.NOTHING);
        for (List<GroupingKey> chunk : KeyChunks.of(keys)) {
            Command command = new Command.Restore(chunk, rules.checked(), rules.store());
            total = total.thenCompose(
                    before -> append.apply(command).thenApply(outcome -> before.plus((Outcome.Restored) outcome)));
        }
        return total;
    }
}
