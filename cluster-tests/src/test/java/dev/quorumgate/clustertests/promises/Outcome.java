package dev.quorumgate.clustertests.promises;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.differential.wire.Reply;
import java.util.Set;

/**
 * A build's response to an HTTP request or CLI command.
 *
 * @param code the HTTP status or exit code
 * @param mustStayCompatible true if later builds must respond the same way; false for a rejected request or a CLI usage
 *     error, whose input later builds may accept
 * @param fields the field paths of the JSON response, as extracted by {@link JsonFields}
 */
record Outcome(int code, boolean isAccepted, boolean mustStayCompatible, Set<String> fields, String text) {
    private static final int USAGE_EXIT_CODE = 2;
    private static final int PRINTED_CHARS_MAX = 300;

    static Outcome of(Reply reply) {
        String text = reply.decompressedBody().toStringUtf8();
        // OTLP reports rejected data points with status 200.
        boolean isAccepted = reply.status() >= 200 && reply.status() < 400 && !text.contains("\"rejectedDataPoints\"");
        return new Outcome(
                reply.status(),
                isAccepted,
                isAccepted,
                reply.header("Content-Type").contains("json") ? JsonFields.of(text) : Set.of(),
                text);
    }

    static Outcome of(Cli.Result result) {
        int code = result.exitCode();
        return new Outcome(
                code, code == 0, code != USAGE_EXIT_CODE, JsonFields.of(result.out()), result.err() + result.out());
    }

    boolean hasSameStatus(Outcome other) {
        return code == other.code && isAccepted == other.isAccepted;
    }

    @Override
    public String toString() {
        String line = text.replaceAll("\\s+", " ");
        return code + " " + line.substring(0, Math.min(line.length(), PRINTED_CHARS_MAX));
    }
}
