package dev.quorumgate.clustertests.deployment;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The locale that breaks the most assumptions: {@code I} is not the upper case of {@code i}, the range {@code [a-z]}
 * lacks {@code i}, and system errors are translated.
 */
final class TurkishLocale {
    private static final String NAME = "tr_TR.UTF-8";

    private TurkishLocale() {}

    /** Compiles the locale into the directory, and returns the environment variables that select it. */
    static List<String> compile(Path directory) throws IOException, InterruptedException {
        assumeTrue(Files.exists(Path.of("/usr/share/i18n/locales/tr_TR")), "skipped: the package 'locales' is missing");
        Shell.runChecked(List.of(
                "localedef",
                "-i",
                "tr_TR",
                "-f",
                "UTF-8",
                directory.resolve(NAME).toString()));
        return List.of("LOCPATH=" + directory, "LC_ALL=" + NAME, "LANGUAGE=tr");
    }
}
