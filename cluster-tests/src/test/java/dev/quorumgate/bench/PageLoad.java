package dev.quorumgate.bench;

import java.io.IOException;

/** The page that people open, fetched from the nodes in turn. Owned by one thread. */
final class PageLoad {
    private static final byte[] PAGE = RawHttp.get("/", "Accept: text/html");

    private final Subject subject;
    private int turn;

    PageLoad(Subject subject) {
        this.subject = subject;
    }

    /** One of them, as a browser has it that was not there before. */
    RawHttp.Response open() throws IOException {
        try (RawHttp http = subject.connect(turn++)) {
            RawHttp.Response response = http.send(PAGE);
            if (response.status() != 200 || response.bodyBytes() == 0) {
                throw new IOException("the page was answered with " + response);
            }
            return response;
        }
    }
}
