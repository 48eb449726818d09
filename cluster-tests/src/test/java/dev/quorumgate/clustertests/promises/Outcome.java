package dev.quorumgate.clustertests.promises;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.differential.wire.Reply;
import java.util.Set;

/**
 * How a build has answered an action.
 *
 * @param code the status or the exit code
 * @param isPromised whether later builds must answer alike; they may take what this one refused or did not understand
 * @param fields see {@link JsonFields}
 */
record Outcome(int code, boolean isTaken, boolean isPromised, Set<String> fields, String text) {
    private static final int WRONG_COMMAND_LINE = 2;
    private static final int SHOWN_MAX = 300;

    static Outcome of(Reply reply) {
        String text = reply.content().toStringUtf8();
        // OTLP refuses a point with the status 200.
        boolean isTaken = reply.status() >= 200 && reply.status() < 400 && !text.contains("\"rejectedDataPoints\"");
        return new Outcome(
                reply.status(),
                isTaken,
                isTaken,
                reply.header("Content-Type").contains("json") ? JsonFields.of(text) : Set.of(),
                text);
    }

    static Outcome of(Cli.Result result) {
        int code = result.exitCode();
        return new Outcome(
                code, code == 0, code != WRONG_COMMAND_LINE, JsonFields.of(result.out()), result.err() + result.out());
    }

    boolean endsLike(Outcome other) {
        return code == other.code && isTaken == other.isTaken;
    }

    @Override
    public String toString() {
        String line = text.replaceAll("\\s+", " ");
        return code + " " + line.substring(0, Math.min(line.length(), SHOWN_MAX));
    }
}
