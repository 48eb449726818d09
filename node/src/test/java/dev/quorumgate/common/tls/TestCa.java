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

    /** Certificates for each name as the script takes them, valid for so many days. */
    public TestCa sign(int days, String... names) {
        List<String> command = new ArrayList<>(List.of(SCRIPT.toString(), "--days=" + days, directory.toString()));
        command.addAll(Arrays.asList(names));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(said);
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

    /** A certificate with its key, held against this authority. */
    public PemFiles files(String name) {
        return new PemFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"), caCerts());
    }
}
