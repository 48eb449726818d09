package dev.quorumgate.clustertests.promises;

import dev.quorumgate.differential.wire.Request;
import java.io.IOException;

/** Something that a user asks of a build. Its text is enough to repeat it. */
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

    /** A request to the port for clients. */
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
     * A call of the command line, with JSON as its output.
     *
     * @param line with the placeholders of {@link Installation#run}
     * @param file the content of {@code FILE}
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
