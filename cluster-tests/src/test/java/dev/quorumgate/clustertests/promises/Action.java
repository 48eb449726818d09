package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.wire.Request;
import java.io.IOException;

/**
 * An HTTP request or CLI command that the compatibility test runs against two builds. Its string form is sufficient to
 * reproduce it.
 */
sealed interface Action {
    Kind kind();

    Outcome applyTo(Installation installation) throws Exception;

    static Action get(String target) {
        return new Http(Kind.QUERY, Request.of("GET", target));
    }

    static Action ping(String job, String rest) {
        return new Http(Kind.PING, Request.of("GET", "/ping/job/" + job + rest));
    }

    static Action command(String line) {
        return new Command(Kind.COMMAND, line, "");
    }

    /** An HTTP request to the node's web port. */
    record Http(Kind kind, Request request) implements Action {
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
     * @param line the command line, which may contain the placeholders of {@link Installation#run}
     * @param file the content of the input file that the {@code FILE} placeholder refers to
     */
    record Command(Kind kind, String line, String file) implements Action {
        @Override
        public Outcome applyTo(Installation installation) throws Exception {
            return Outcome.of(installation.run(line, file));
        }

        @Override
        public String toString() {
            return "quorumgate " + line + (file.isEmpty() ? "" : " '" + file.replace("\n", "\\n") + "'");
        }
    }
}
