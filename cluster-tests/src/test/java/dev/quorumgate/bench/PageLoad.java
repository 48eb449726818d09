package dev.quorumgate.bench;

import java.io.IOException;

/** Fetches the web UI's home page from the nodes in round-robin order. Not thread-safe. */
final class PageLoad {
    private static final byte[] PAGE = RawHttp.buildGet("/", "Accept: text/html");

    private final BenchSubject subject;
    private int nextNode;

    PageLoad(BenchSubject subject) {
        this.subject = subject;
    }

    /** Fetches the home page over a new connection, like a browser on its first visit. */
    RawHttp.Response fetch() throws IOException {
        try (RawHttp http = subject.connect(nextNode++)) {
            RawHttp.Response response = http.send(PAGE);
            if (response.status() != 200 || response.bodyBytes() == 0) {
                throw new IOException("the page was answered with " + response);
            }
            return response;
        }
    }
}
