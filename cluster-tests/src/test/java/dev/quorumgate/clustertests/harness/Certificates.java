package dev.quorumgate.clustertests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Certificates of one authority in one directory, by {@code scripts/test-ca}. A test that needs several authorities has
 * several directories.
 */
public final class Certificates {
    private static final int DAYS = 30;

    private final Path directory;

    private Certificates(Path directory) {
        this.directory = directory;
    }

    /** Makes an authority, and certificates that are valid; each of {@code names} as the script takes it. */
    public static Certificates make(Path directory, String... names) throws IOException, InterruptedException {
        Certificates certificates = new Certificates(directory);
        certificates.add(DAYS, names);
        return certificates;
    }

    /** Makes more of the same authority, or makes them anew; expired ones where {@code days} is negative. */
    public void add(int days, String... names) throws IOException, InterruptedException {
        assumeTrue(Shell.has("openssl"), "skipped: the program 'openssl' is missing");
        List<String> command = new ArrayList<>(
                List.of(Build.root().resolve("scripts/test-ca").toString(), "--days=" + days, directory.toString()));
        command.addAll(Arrays.asList(names));
        Shell.require(command);
    }

    /** Replaces a certificate by one with the same key and names that ends at this time. The script knows only whole days. */
    public void endAt(String name, Instant end) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("index"), "");
        Files.writeString(directory.resolve("ca.cnf"), """
                [short]
                database = index
                serial = serial
                default_md = sha256
                copy_extensions = copy
                policy = names
                [names]
                commonName = supplied
                """);
        String script = """
                cd "$1"
                openssl x509 -x509toreq -copy_extensions copy -in "$2.crt" -key "$2.key" -out short.csr
                openssl ca -batch -notext -config ca.cnf -name short -cert ca.crt -keyfile ca.key -rand_serial \
                  -enddate "$3" -in short.csr -outdir . -out short.crt
                mv short.crt "$2.crt"
                """;
        String date =
                DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT).format(end.atOffset(ZoneOffset.UTC));
        Shell.require(List.of("sh", "-ec", script, "sh", directory.toString(), name, date));
    }

    public Path ca() {
        return directory.resolve("ca.crt");
    }

    public Path certificate(String name) {
        return directory.resolve(name + ".crt");
    }

    public Path key(String name) {
        return directory.resolve(name + ".key");
    }
}
