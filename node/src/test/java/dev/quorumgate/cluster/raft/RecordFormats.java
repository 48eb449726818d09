package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorumgate.proto.log.LogEntry;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.Transition;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.rocks.GroupStore;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * No test: writes the files that {@link PreviousFormatsTest} reads. Run by a person, by name, once for each version that
 * changes a format; {@code src/test/resources/formats/README.md} says when and how.
 */
@EnabledIfSystemProperty(named = "formats.record", matches = "v.+")
class RecordFormats {
    @Test
    void recordsEntriesOfThisVersion() throws Exception {
        Path folder = PreviousFormatsTest.FORMATS.resolve(System.getProperty("formats.record"));
        assertThat(folder.resolve(PreviousFormatsTest.STORE))
                .as("a record is never made again")
                .doesNotExist();
        Files.createDirectories(folder);
        StringBuilder states = new StringBuilder();

        try (GroupStore store = GroupStore.open(Files.createTempDirectory("formats"), PreviousFormatsTest.CLUSTER);
                OutputStream entries =
                        new GZIPOutputStream(Files.newOutputStream(folder.resolve(Recording.ENTRIES + ".gz")))) {
            Groups groups = store.load().groups();
            for (Batch batch : FormatsHistory.batches()) {
                ByteString commands = ByteString.copyFrom(CommandCodec.encode(
                        batch.commands().stream().map(CommandCodec::encode).toList()));
                ByteString time = ByteString.copyFrom(CommandCodec.encodeStamp(
                        batch.proposedAtNanos(),
                        batch.format(),
                        batch.trashBytesMax().orElse(0),
                        batch.room()));
                LogEntry.Builder entry = LogEntry.newBuilder().mergeFrom(commands.concat(time));
                batch.origins()
                        .forEach(origin -> entry.addOriginsBuilder()
                                .setClientId(ByteString.fromHex(origin.sender()))
                                .setCallId(origin.callId())
                                .setCommands(origin.commands()));
                entry.build().writeDelimitedTo(entries);
                Transition step = CommandExecutor.apply(groups, batch);
                groups = step.next();
                states.append(Recording.state(step)).append('\n');
            }
            store.checkpoint(groups, PreviousFormatsTest.TERM, folder.resolve(PreviousFormatsTest.STORE));
        }
        Files.writeString(folder.resolve(Recording.STATES), states);
    }
}
