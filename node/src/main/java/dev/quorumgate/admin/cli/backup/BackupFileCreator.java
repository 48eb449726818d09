package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.storage.directory.DurableFile;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Atomically creates a backup file that only its owner can read. The data goes to a temporary file, which is renamed
 * after it has been synced and verified.
 */
final class BackupFileCreator {
    private BackupFileCreator() {}

    interface ContentWriter {
        void writeTo(OutputStream out) throws IOException;
    }

    interface Verifier {
        BackupFile.Metadata verify(Path file) throws IOException;
    }

    static BackupFile.Metadata write(Path file, ContentWriter content, Verifier verifier) throws IOException {
        // The PID keeps concurrent commands with the same target file apart.
        Path tempFile = file.resolveSibling(
                file.getFileName() + "." + ProcessHandle.current().pid() + ".part");
        tempFile.toFile().deleteOnExit(); // a signal skips the finally block
        try {
            Files.deleteIfExists(tempFile);
            Files.createFile(
                    tempFile, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            try (FileOutputStream out = new FileOutputStream(tempFile.toFile())) {
                content.writeTo(out);
                out.getFD().sync();
            }
            BackupFile.Metadata facts = verifier.verify(tempFile);
            Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.sync(file.resolveSibling("."));
            return facts;
        } finally {
            Files.deleteIfExists(tempFile);
        }
    }
}
