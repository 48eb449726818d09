package dev.quorumgate.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveStoreTest {
    @Test
    void checkpointSucceedsAfterFailedWriteAndFailedRebuild(@TempDir Path directory) throws IOException {
        StateView view = CommandExecutor.dryRun(
                        StateView.EMPTY,
                        new Command.RecordFailure(
                                GroupingKey.of(Map.of("job", "a")), Reason.of("reason"), StoreLimits.UNLIMITED, ""))
                .next();
        Path data = Files.createDirectory(directory.resolve("data"));
        Path snapshot = directory.resolve("snapshot");
        LiveStore store = new LiveStore(data.resolve("live"), "cluster");
        try {
            store.open(Optional.empty());
            Files.move(data, directory.resolve("gone"));
            Files.createFile(data);
            assertThatThrownBy(() -> store.checkpoint(view, 1, snapshot)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> store.writeChanges(view)).isInstanceOf(IOException.class);

            Files.delete(data);
            Files.createDirectory(data);
            store.checkpoint(view, 1, snapshot);
            assertThat(store.open(Optional.of(snapshot)).view().position()).isEqualTo(view.position());
        } finally {
            store.close();
        }
    }
}
