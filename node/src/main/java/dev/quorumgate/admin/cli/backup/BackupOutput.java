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
final class BackupOutput {
    private BackupOutput() {}

    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    interface Check {
        BackupFile.Facts read(Path file) throws IOException;
    }

    static BackupFile.Facts write(Path file, Content content, Check check) throws IOException {
        // The PID keeps concurrent commands with the same target file apart.
        Path unfinished = file.resolveSibling(
                file.getFileName() + "." + ProcessHandle.current().pid() + ".part");
        try {
            Files.deleteIfExists(unfinished);
            Files.createFile(
                    unfinished, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            try (FileOutputStream out = new FileOutputStream(unfinished.toFile())) {
                content.writeTo(out);
                out.getFD().sync();
            }
            BackupFile.Facts facts = check.read(unfinished);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            DurableFile.sync(file.resolveSibling("."));
            return facts;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }
}
