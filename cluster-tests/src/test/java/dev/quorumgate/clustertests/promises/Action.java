package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.wire.Request;
import java.io.IOException;

/**
 * An HTTP request or CLI command that the compatibility test runs against two builds. Its string form is sufficient to
 * reproduce it.
 */
sealed interface Action {
    ActionKind kind();

    Outcome applyTo(Installation installation) throws Exception;

    static Action get(String target) {
        return new Http(ActionKind.QUERY, Request.of("GET", target));
    }

    static Action ping(String job, String urlSuffix) {
        return new Http(ActionKind.PING, Request.of("GET", "/ping/job/" + job + urlSuffix));
    }

    static Action command(String line) {
        return new Command(ActionKind.COMMAND, line, "");
    }

    /** An HTTP request to the node's web port. */
    record Http(ActionKind kind, Request request) implements Action {
        @Override
        public Outcome applyTo(Installation installation) throws IOException {
            return Outcome.of(installation.send(request));
        }

        @Override
        public String toString() {
            return request.toString();
        }
    }

    /**
     * A CLI command, run with JSON output.
     *
     * @param line the command line, which may contain the placeholders of {@link Installation#runCli}
     * @param fileContent the content of the input file that the {@code FILE} placeholder refers to
     */
    record Command(ActionKind kind, String line, String fileContent) implements Action {
        @Override
        public Outcome applyTo(Installation installation) throws Exception {
            return Outcome.of(installation.runCli(line, fileContent));
        }

        @Override
        public String toString() {
            return "quorumgate " + line + (fileContent.isEmpty() ? "" : " '" + fileContent.replace("\n", "\\n") + "'");
        }
    }
}
