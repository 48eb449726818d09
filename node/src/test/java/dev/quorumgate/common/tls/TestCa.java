package dev.quorumgate.common.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A certificate authority in a directory, created by {@code scripts/test-ca}. */
public final class TestCa {
    private static final Path SCRIPT = Path.of("../scripts/test-ca");

    private final Path directory;

    public TestCa(Path directory) {
        this.directory = directory;
    }

    /**
     * Issues a certificate for each name, valid for {@code days} days. Names use the {@code scripts/test-ca} syntax,
     * such as {@code n1} or {@code n1=host,10.0.0.1}.
     */
    public TestCa issueCertificates(int days, String... names) {
        List<String> command = new ArrayList<>(List.of(SCRIPT.toString(), "--days=" + days, directory.toString()));
        command.addAll(Arrays.asList(names));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(output);
            }
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    public Path caCerts() {
        return directory.resolve("ca.crt");
    }

    /** Returns the paths of the named certificate, its key, and this CA's certificate. */
    public PemFiles pemFiles(String name) {
        return new PemFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"), caCerts());
    }
}
