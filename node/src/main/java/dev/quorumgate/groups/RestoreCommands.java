package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Restores any number of groups with several small commands, so that pushes can be applied in between. */
public final class RestoreCommands {
    private static final int KEYS_MAX = 500;
    private static final int KEY_BYTES_MAX = 32 << 10;

    private RestoreCommands() {}

    /** Appends one command after the other. If one fails, the groups before it stay restored. */
    public static CompletableFuture<Outcome.Restored> run(
            List<GroupingKey> keys, PushRules rules, Function<Command, CompletableFuture<Outcome>> append) {
        CompletableFuture<Outcome.Restored> total = CompletableFuture.completedFuture(Outcome.Restored.NOTHING);
        int next = 0;
        while (next < keys.size()) {
            int first = next;
            for (int bytes = 0; next < keys.size() && next - first < KEYS_MAX && bytes < KEY_BYTES_MAX; next++) {
                bytes += keys.get(next).encoded().length;
            }
            Command command = new Command.Restore(keys.subList(first, next), rules.checked(), rules.store());
            total = total.thenCompose(
                    before -> append.apply(command).thenApply(outcome -> before.plus((Outcome.Restored) outcome)));
        }
        return total;
    }
}
