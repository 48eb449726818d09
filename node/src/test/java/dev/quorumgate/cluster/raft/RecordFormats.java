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
        Path store = requireNewPath(PreviousFormatsTest.STORE);
        try (OutputStream entries = createGzipFile(RecordedLog.ENTRIES);
                Writer states = Files.newBufferedWriter(directory.resolve(RecordedLog.STATES))) {
            writeCheckpoint(writeLog(FormatCoverageLog.generateBatches(), entries, states), store);
        }
    }

    @Test
    void recordsScenes() throws IOException {
        Path store = requireNewPath(PreviousFormatsTest.STORE_OF_SCENES);
        StateView last = StateView.EMPTY;
        try (OutputStream entries = createGzipFile(RecordedLog.SCENES + RecordedLog.ENTRIES);
                Writer states = new OutputStreamWriter(
                        createGzipFile(RecordedLog.SCENES + RecordedLog.STATES), StandardCharsets.UTF_8)) {
            for (TestLogCollector.Scene scene : TestLogCollector.collect()) {
                states.write(RecordedLog.HEADING + scene.name() + "\n");
                last = writeLog(scene.batches(), entries, states);
            }
        }
        writeCheckpoint(last, store);
    }

    @Test
    void recordsConstants() throws Exception {
        RecordedConstants.write(requireNewPath(RecordedConstants.FILE), FormatConstants.read());
    }

    private Path requireNewPath(String name) throws IOException {
        Path path = Files.createDirectories(directory).resolve(name);
        assertThat(path).as("a record is never made again").doesNotExist();
        return path;
    }

    private OutputStream createGzipFile(String name) throws IOException {
        return new GZIPOutputStream(Files.newOutputStream(directory.resolve(name + ".gz")));
    }

    /** Writes each log entry and its result, and returns the final state view. */
    private static StateView writeLog(List<Batch> log, OutputStream entries, Writer states) throws IOException {
        StateView view = StateView.EMPTY;
        for (Batch batch : log) {
            encode(batch).writeDelimitedTo(entries);
            StateTransition transition = CommandExecutor.apply(view, batch);
            view = transition.next();
            states.write(RecordedLog.formatResult(transition) + "\n");
        }
        return view;
    }

    private static LogEntry encode(Batch batch) throws IOException {
        ByteString commands = ByteString.copyFrom(CommandCodec.encode(
                batch.commands().stream().map(CommandCodec::encode).toList()));
        ByteString time = ByteString.copyFrom(CommandCodec.encodeLeaderFields(
                batch.proposedAtNanos(), batch.format(), batch.trashBytesMax().orElse(0), batch.quota()));
        LogEntry.Builder entry = LogEntry.newBuilder().mergeFrom(commands.concat(time));
        batch.origins()
                .forEach(origin -> entry.addOriginsBuilder()
                        .setClientId(ByteString.fromHex(origin.sender()))
                        .setCallId(origin.callId())
                        .setCommands(origin.commandCount()));
        return entry.build();
    }

    private static void writeCheckpoint(StateView view, Path target) throws IOException {
        try (GroupStore store = GroupStore.open(Files.createTempDirectory("formats"), PreviousFormatsTest.CLUSTER)) {
            store.load();
            store.checkpoint(view, PreviousFormatsTest.TERM, target);
        }
    }
}
