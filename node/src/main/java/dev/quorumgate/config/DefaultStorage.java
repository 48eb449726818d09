package dev.quorumgate.config;

import dev.quorumgate.storage.directory.DataLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Chooses the data directory when {@code --storage.path} is not set. */
final class DefaultStorage {
    /**
     * The environment variable that overrides the default data directory. The container image and the package launcher
     * set this variable because {@code --storage.path} would count as the operator's explicit choice.
     */
    static final String PATH_VARIABLE = "QUORUMGATE_DEFAULT_STORAGE_PATH";

    private DefaultStorage() {}

    /**
     * Returns the default data directory. Prefers a directory next to the Pushgateway persistence file, where the
     * operator has a volume, unless only the standard default directory already contains data.
     */
    static Path resolve(Map<String, String> environment, Optional<Path> pushgatewayFile) {
        String override = environment.getOrDefault(PATH_VARIABLE, "").strip();
        Path defaultPath = Path.of(override.isEmpty() ? Flag.STORAGE_PATH.defaultValue() : override);
        return pushgatewayFile
                .map(DefaultStorage::forPersistenceFile)
                .filter(adjacent -> DataLayout.hasNodeData(adjacent) || !DataLayout.hasNodeData(defaultPath))
                .orElse(defaultPath);
    }

    /**
     * Returns whether the persistence file is {@code /dev/null}, which disables the Pushgateway's persistence. Returns
     * false if a node already has data next to that path, so that the data stays in use.
     */
    static boolean disablesPersistence(Path file) {
        return file.equals(Path.of("/dev/null")) && !DataLayout.hasNodeData(forPersistenceFile(file));
    }

    /**
     * Returns the data directory for a Pushgateway persistence file: {@code FILE.quorumgate}, or a subdirectory if the
     * path is a directory. The Pushgateway also runs if its flag names the volume itself, although it then saves
     * nothing.
     */
    static Path forPersistenceFile(Path file) {
        return Files.isDirectory(file) ? file.resolve("quorumgate") : Path.of(file + ".quorumgate");
    }
}
