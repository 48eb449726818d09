package dev.quorumgate.clustertests.harness;

import java.net.http.HttpHeaders;
import java.time.Duration;

/**
 * An HTTP response from a node.
 *
 * @param latency the time from just before sending the request until the complete response arrived
 */
public record Response(int status, HttpHeaders headers, String text, Duration latency) {
    /** Returns the first value of a header, or an empty string if the header is absent. */
    public String header(String name) {
        return headers.firstValue(name).orElse("");
    }

    @Override
    public String toString() {
        return status + " after " + latency.toMillis() + " ms: " + text.strip();
    }
}
