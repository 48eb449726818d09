package dev.quorumgate.http.webconfig;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.tls.InvalidPemException;
import dev.quorumgate.common.tls.Pem;
import dev.quorumgate.common.yaml.SourcePosition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Goal: for any input, the web configuration and PEM parsers finish quickly, and fail only with validation errors.
 *
 * <p>Method: each run replays the inputs stored in this class's resources. {@code JAZZER_FUZZ=1} searches for more.
 */
class WebConfigFuzzTest {
    private static final Path FILE = Path.of("/etc/web.yml");

    @FuzzTest(maxDuration = "4m")
    void readsAnyText(byte[] bytes) {
        ValidationErrors<SourcePosition> problems = new ValidationErrors<>();
        WebConfig config = WebConfigReader.read(new String(bytes, StandardCharsets.UTF_8), FILE, problems);
        if (problems.isEmpty()
                && config.tls().isPresent()
                && config.tls().get().protocols().isEmpty()) {
            throw new IllegalStateException("TLS without a version");
        }
        for (String problem : problems.errors()) {
            if (!problem.startsWith(FILE + ":") || problem.contains("\n") || problem.length() > 1000) {
                throw new IllegalStateException("no single line with a place: " + problem);
            }
        }
    }

    @FuzzTest(maxDuration = "2m")
    void readsAnyPem(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        try {
            Pem.parseCertificates(text);
        } catch (InvalidPemException e) {
            requireOneLine(e);
        }
        try {
            Pem.parsePrivateKey(text);
        } catch (InvalidPemException e) {
            requireOneLine(e);
        }
    }

    private static void requireOneLine(InvalidPemException e) {
        if (String.valueOf(e.getMessage()).contains("\n")) {
            throw new IllegalStateException("more than one line", e);
        }
    }
}
