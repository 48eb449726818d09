package dev.quorumgate.differential;

import dev.quorumgate.differential.wire.Reply;
import dev.quorumgate.differential.wire.Request;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * One request of a sequence, with both gateways' responses and the scrapes that followed.
 *
 * @param previousRequests the earlier requests of the sequence, which started from an empty state
 * @param quorumgateScrape the scrape of Quorumgate after the request
 * @param pushgatewayScrape the scrape of the Pushgateway after the request
 */
public record SequenceStep(
        GatewayMode mode,
        List<Request> previousRequests,
        Request request,
        Reply quorumgate,
        Reply pushgateway,
        Exposition quorumgateScrape,
        Exposition pushgatewayScrape) {

    /** Returns the sequence's requests up to and including this step's request. */
    Stream<Request> requests() {
        return Stream.concat(previousRequests.stream(), Stream.of(request));
    }

    /**
     * Returns whether Quorumgate responded with the given status and, except for HEAD, a body that contains the
     * message.
     */
    boolean quorumgateRejects(int status, String message) {
        return quorumgate.status() == status
                && (request.method().equals("HEAD") || quorumgate.text().contains(message));
    }

    /** Returns whether both gateways accepted a push with 202 because the consistency check is disabled. */
    boolean bothAcceptUnchecked() {
        return !mode.checksConsistency()
                && request.isPush()
                && quorumgate.status() == 202
                && pushgateway.status() == 202;
    }

    boolean quorumgateAccepts() {
        return quorumgate.status() == 200 || quorumgate.status() == 202;
    }

    boolean pushgatewayAccepts() {
        return pushgateway.status() == 200 || pushgateway.status() == 202;
    }

    /** Returns the request path, without the query string and without decoding. */
    String rawPath() {
        return request.target().split("\\?", 2)[0];
    }

    /** Returns the percent-decoded path, with one character per byte. */
    String decodedPath() {
        String raw = rawPath();
        ByteArrayOutputStream decoded = new ByteArrayOutputStream();
        for (int i = 0; i < raw.length(); i++) {
            if (raw.startsWith("%", i) && raw.substring(i).matches("(?s)%[0-9a-fA-F]{2}.*")) {
                decoded.write(Integer.parseInt(raw.substring(i + 1, i + 3), 16));
                i += 2;
            } else {
                decoded.write(raw.charAt(i));
            }
        }
        return decoded.toString(StandardCharsets.ISO_8859_1);
    }

    boolean isProtobuf() {
        return request.isProtobuf();
    }

    /** Returns the bodies of all pushes up to and including this step, with one character per byte. */
    Stream<String> pushedBodies() {
        return requests().filter(Request::isPush).map(Request::bodyText);
    }
}
