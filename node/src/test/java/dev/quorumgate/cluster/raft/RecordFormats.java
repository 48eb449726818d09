package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorumgate.proto.log.LogEntry;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.rocks.GroupStore;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * A tool that writes the files that {@link PreviousFormatsTest} reads. Run it manually, once for each version that
 * changes a format, as {@code src/test/resources/formats/README.md} describes.
 */
@EnabledIfSystemProperty(named = "formats.record", matches = "v.+")
class RecordFormats {
    private final Path directory = PreviousFormatsTest.FORMATS.resolve(System.getProperty("formats.record", ""));

    @Test
    void recordsEntries() throws Exception {
        Path store = unused(PreviousFormatsTest.STORE);
        try (OutputStream entries = compressed(Recording.ENTRIES);
                Writer states = Files.newBufferedWriter(directory.resolve(Recording.STATES))) {
            checkpoint(write(FormatsHistory.batches(), entries, states), store);
        }
    }

    @Test
    void recordsScenes() throws IOException {
        Path store = unused(PreviousFormatsTest.STORE_OF_SCENES);
        StateView last = StateView.EMPTY;
        try (OutputStream entries = compressed(Recording.SCENES + Recording.ENTRIES);
                Writer states = new OutputStreamWriter(
                        compressed(Recording.SCENES + Recording.STATES), StandardCharsets.UTF_8)) {
            for (PlayedScenes.Scene scene : PlayedScenes.play()) {
                states.write(Recording.HEADING + scene.name() + "\n");
                last = write(scene.batches(), entries, states);
            }
        }
        checkpoint(last, store);
    }

    @Test
    void recordsConstants() throws Exception {
        RecordedConstants.write(unused(RecordedConstants.FILE), FormatConstants.read());
    }

    private Path unused(String name) throws IOException {
        Path path = Files.createDirectories(directory).resolve(name);
        assertThat(path).as("a record is never made again").doesNotExist();
        return path;
    }

    private OutputStream compressed(String name) throws IOException {
        return new GZIPOutputStream(Files.newOutputStream(directory.resolve(name + ".gz")));
    }

    /** Writes each log entry and its result, and returns the final state view. */
    private static StateView write(List<Batch> log, OutputStream entries, Writer states) throws IOException {
        StateView groups = StateView.EMPTY;
        for (Batch batch : log) {
            encode(batch).writeDelimitedTo(entries);
            StateTransition step = CommandExecutor.apply(groups, batch);
            groups = step.next();
            states.write(Recording.state(step) + "\n");
        }
        return groups;
    }

    private static LogEntry encode(Batch batch) throws IOException {
        ByteString commands = ByteString.copyFrom(CommandCodec.encode(
                batch.commands().stream().map(CommandCodec::encode).toList()));
        ByteString time = ByteString.copyFrom(CommandCodec.encodeStamp(
                batch.proposedAtNanos(), batch.format(), batch.trashBytesMax().orElse(0), batch.quota()));
        LogEntry.Builder entry = LogEntry.newBuilder().mergeFrom(commands.concat(time));
        batch.origins()
                .forEach(origin -> entry.addOriginsBuilder()
                        .setClientId(ByteString.fromHex(origin.sender()))
                        .setCallId(origin.callId())
                        .setCommands(origin.commands()));
        return entry.build();
    }

    private static void checkpoint(StateView groups, Path target) throws IOException {
        try (GroupStore store = GroupStore.open(Files.createTempDirectory("formats"), PreviousFormatsTest.CLUSTER)) {
            store.load();
            store.checkpoint(groups, PreviousFormatsTest.TERM, target);
        }
    }
}
