package dev.quorumgate.http.server;

import dev.quorumgate.http.json.Problem;
import java.io.IOException;
import java.util.SortedMap;
import org.eclipse.jetty.http.HttpStatus;

/** How errors are written. */
enum ErrorFormat {
    /** Text, as the Pushgateway writes it. */
    PLAIN_TEXT {
        @Override
        void write(Exchange exchange, int status, String text, SortedMap<String, Object> members) throws IOException {
            Answer.error(exchange, status, text);
        }
    },

    /** {@code application/problem+json}. */
    PROBLEM {
        @Override
        void write(Exchange exchange, int status, String text, SortedMap<String, Object> members) throws IOException {
            JsonAnswer.send(
                    exchange,
                    status,
                    Problem.CONTENT_TYPE,
                    Problem.of(status, HttpStatus.getMessage(status), text, members));
        }
    };

    abstract void write(Exchange exchange, int status, String text, SortedMap<String, Object> members)
            throws IOException;
}
