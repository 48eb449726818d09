package dev.quorumgate.config;

import dev.quorumgate.storage.directory.DataLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Chooses the data directory if the operator has not. */
final class DefaultStorage {
    /** The image and the launcher of a package set this instead of {@code --storage.path}, which would count as the operator's choice. */
    static final String VARIABLE = "QUORUMGATE_DEFAULT_STORAGE_PATH";

    private DefaultStorage() {}

    /** The file of a Pushgateway shows where the operator has a volume. A directory that has data stays in use. */
    static Path of(Map<String, String> environment, Optional<Path> pushgatewayFile) {
        String given = environment.getOrDefault(VARIABLE, "").strip();
        Path usual = Path.of(given.isEmpty() ? Flag.STORAGE_PATH.defaultValue() : given);
        return pushgatewayFile
                .map(DefaultStorage::beside)
                .filter(beside -> DataLayout.belongsToANode(beside) || !DataLayout.belongsToANode(usual))
                .orElse(usual);
    }

    /** {@code /dev/null} disables the Pushgateway's persistence. A node that already has data beside it keeps that. */
    static boolean meansNoFile(Path file) {
        return file.equals(Path.of("/dev/null")) && !DataLayout.belongsToANode(beside(file));
    }

    /** A Pushgateway also runs if the flag names the volume itself, although it saves nothing then. */
    static Path beside(Path file) {
        return Files.isDirectory(file) ? file.resolve("quorumgate") : Path.of(file + ".quorumgate");
    }
}
