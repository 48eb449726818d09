package dev.quorumgate.http;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/**
 * A base class that starts one default {@link TestServer} per test class, and clears the server's state before each
 * test.
 */
public abstract class SharedServer {
    public static TestServer server;

    @BeforeAll
    static void start() throws IOException {
        server = TestServer.builder().start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void clearState() {
        server.log.clear();
    }
}
