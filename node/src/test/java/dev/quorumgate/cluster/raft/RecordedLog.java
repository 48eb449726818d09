package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quorumgate.proto.log.LogEntry;
import dev.quorumgate.proto.log.Outcomes;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.OutcomeCodec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.zip.GZIPInputStream;

/** A Raft log written by an earlier version, with one line per entry that records the expected result. */
record RecordedLog(String name, List<LogEntry> entries, List<String> states) {
    static final String ENTRIES = "entries.bin";
    static final String STATES = "states.txt";

    /** The name prefix of the files that contain the short logs captured from scenario tests. */
    static final String SCENES = "scenes-";

    /** The prefix of a line in the states file that starts a new scenario and gives its name. */
    static final String HEADING = "# ";

    /** The number of fields in a result line that includes work units. Versions before log format 7 omit that field. */
    private static final int FIELDS_WITH_WORK_UNITS = 7;

    /** Reads the entries file and the states file whose names start with {@code prefix}. Either may be compressed. */
    static RecordedLog read(Path directory, String prefix) throws IOException {
        try (InputStream log = open(directory, prefix + ENTRIES);
                InputStream lines = open(directory, prefix + STATES)) {
            List<LogEntry> entries = new ArrayList<>();
            for (LogEntry entry = LogEntry.parseDelimitedFrom(log);
                    entry != null;
                    entry = LogEntry.parseDelimitedFrom(log)) {
                entries.add(entry);
            }
            return new RecordedLog(
                    prefix + STATES,
                    entries,
                    new String(lines.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .toList());
        }
    }

    /** Reads the scenario logs that {@link TestLogCollector} captured. */
    static List<RecordedLog> readScenarios(Path directory) throws IOException {
        RecordedLog combined = read(directory, SCENES);
        Iterator<LogEntry> entries = combined.entries.iterator();
        List<RecordedLog> scenes = new ArrayList<>();
        for (String line : combined.states) {
            if (line.startsWith(HEADING)) {
                scenes.add(new RecordedLog(line.substring(HEADING.length()), new ArrayList<>(), new ArrayList<>()));
            } else {
                RecordedLog scene = scenes.get(scenes.size() - 1);
                scene.entries.add(entries.next());
                scene.states.add(line);
            }
        }
        assertThat(entries).isExhausted();
        return scenes;
    }

    private static InputStream open(Path directory, String name) throws IOException {
        return Files.exists(directory.resolve(name))
                ? Files.newInputStream(directory.resolve(name))
                : new GZIPInputStream(Files.newInputStream(directory.resolve(name + ".gz")));
    }

    Batch decodeBatch(int position) throws IOException {
        long index = Long.parseLong(states.get(position).split(" ", 2)[0]);
        return CommandCodec.decode(index, entries.get(position).toByteString().asReadOnlyByteBuffer());
    }

    /**
     * Applies all entries, and returns the final state view. Fails the test at the first result that differs from the
     * recording.
     */
    StateView replay() throws IOException {
        assertThat(entries).hasSameSizeAs(states).isNotEmpty();
        boolean hasWorkUnits = states.get(0).split(" ", -1).length == FIELDS_WITH_WORK_UNITS;
        StateView view = StateView.EMPTY;
        for (int i = 0; i < entries.size(); i++) {
            StateTransition transition = CommandExecutor.apply(view, decodeBatch(i));
            assertThat(
                            hasWorkUnits
                                    ? formatResult(transition)
                                    : formatResultLine(
                                            transition.next(),
                                            encodeUntyped(transition).toByteString()))
                    .as("line %d of %s", i + 1, name)
                    .isEqualTo(states.get(i));
            view = transition.next();
        }
        return view;
    }

    /** Omits the typed form of each reason, which older versions lack. */
    private static Outcomes encodeUntyped(StateTransition transition) throws IOException {
        Outcomes.Builder outcomes = Outcomes.parseFrom(OutcomeCodec.encode(transition.outcomes())).toBuilder();
        outcomes.getOutcomesBuilderList().forEach(outcome -> {
            outcome.clearTypedReason();
            if (outcome.hasRestored()) {
                outcome.getRestoredBuilder().clearTypedReason();
            }
            if (outcome.hasRefusedPoints()) {
                outcome.getRefusedPointsBuilder().clearTypedReasons();
            }
        });
        return outcomes.build();
    }

    /** Formats the result line of an applied entry. Omits the outcome messages, which later versions may reword. */
    static String formatResult(StateTransition transition) throws IOException {
        return formatResultLine(
                        transition.next(),
                        clearStringFields(encodeUntyped(transition)).toByteString())
                + " " + transition.steps();
    }

    private static String formatResultLine(StateView view, ByteString outcomes) {
        StateView.Position position = view.position();
        return position.appliedIndex() + " " + position.sequence() + " " + position.timeNanos() + " "
                + HexFormat.of().toHexDigits(position.comparableHash()) + " " + view.seriesCount() + " "
                + HexFormat.of().formatHex(outcomes.toByteArray());
    }

    private static Message clearStringFields(Message message) {
        Message.Builder copy = message.newBuilderForType();
        message.getAllFields()
                .forEach((field, value) -> copy.setField(
                        field,
                        value instanceof List<?> values
                                ? values.stream().map(RecordedLog::clearStrings).toList()
                                : clearStrings(value)));
        return copy.build();
    }

    private static Object clearStrings(Object value) {
        return value instanceof Message message ? clearStringFields(message) : value instanceof String ? "" : value;
    }
}
