package dev.quorumgate.gateway.push;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.UnicodeText;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.PushPolicy;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.Run;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The parameters of a ping request, which reports a job run. The body is read separately.
 *
 * @param runId the ID that pairs a start ping with its end ping, or empty if the client sent none
 * @param host the host name to display, or empty if the client sent none
 * @param message the run output to use if the ping has no body; may be empty
 * @param settingsError which of the client's settings were ignored and why, or empty if all are valid
 * @param scheduleError the part of {@code settingsError} that explains why the ping's attempt to state a schedule
 *     failed; empty if the ping states one, or does not try to
 * @param failureReason why an unreadable result counts as a failure, and how to write it, in at most 300 characters;
 *     empty if the result is readable. If it is set, the signal is {@code FAIL}
 */
public record Ping(
        GroupingKey key,
        Command.Signal signal,
        int exitCode,
        String runId,
        String host,
        String message,
        JobSettings settings,
        Reason settingsError,
        Reason scheduleError,
        Reason failureReason) {
    /** Matches terminal color codes, and control characters other than tab and line feed. */
    private static final Pattern UNPRINTABLE = Pattern.compile("\\e\\[[0-9;?]{0,32}[A-Za-z]|[\\p{Cc}&&[^\\t\\n]]");

    private static final int BYTES_PER_CHARACTER_MAX = 3;

    /** A longer body is output, because it exceeds what servers accept as a query. */
    private static final int FORM_BYTES_MAX = 8192;

    /** Completes a ping with the parameters in its body. */
    @FunctionalInterface
    public interface FormReader {
        /** Returns the whole ping, or empty if the body is the run's output. */
        Optional<Ping> read(String body);
    }

    /** A ping with the output of its run. */
    record WithOutput(Ping ping, String output) {}

    /** A ping that is durable on a quorum, with the parameters of its body. */
    public record Stored(Ping ping, Optional<Hint> hint) {}

    Command.Ping toCommand(String output, PushPolicy rules, Client client) {
        long id = runId.isEmpty()
                ? client.idempotencyKey()
                        .filter(any -> signal.isRunEnd())
                        .map(Run::idFromIdempotencyKey)
                        .orElse(0L)
                : Run.hashRunId(runId);
        return new Command.Ping(
                key,
                signal,
                exitCode,
                id,
                output,
                host,
                settings,
                settingsError,
                scheduleError,
                failureReason,
                rules.checked(),
                rules.storeLimits(),
                client.remoteAddress());
    }

    /** Reads the body as parameters, or else as output. Keeps its tail, because programs print their errors last. */
    WithOutput read(PushBody body, FormReader forms) {
        byte[] tail = readTail(body);
        Optional<Ping> complete =
                body.length() == 0 || body.length() > FORM_BYTES_MAX ? Optional.empty() : readForm(tail, forms);
        Ping ping = complete.orElse(this);
        String output =
                complete.isPresent() || tail.length == 0 ? ping.message : new String(tail, StandardCharsets.UTF_8);
        return new WithOutput(ping, ping.toOutput(output));
    }

    private static Optional<Ping> readForm(byte[] body, FormReader forms) {
        try {
            return forms.read(UnicodeText.decode(body));
        } catch (IOException notText) {
            return Optional.empty();
        }
    }

    private static byte[] readTail(PushBody body) {
        int length = Math.max(FORM_BYTES_MAX, BYTES_PER_CHARACTER_MAX * PingHistory.OUTPUT_LENGTH_MAX);
        try (InputStream bytes = body.stream()) {
            bytes.skipNBytes(Math.max(0, body.length() - length));
            return bytes.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns printable output, or an empty string for a successful run. */
    private String toOutput(String text) {
        return signal == Command.Signal.EXIT && exitCode == 0
                ? ""
                : Utf16.lastChars(
                        UNPRINTABLE.matcher(text.replaceAll("\r\n?", "\n")).replaceAll(""),
                        PingHistory.OUTPUT_LENGTH_MAX);
    }
}
