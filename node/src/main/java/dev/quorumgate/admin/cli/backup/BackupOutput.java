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

/** Creates a backup file that only its owner can read. It gets its name once it is complete, checked and on disk. */
final class BackupOutput {
    private BackupOutput() {}

    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    interface Check {
        BackupFile.Facts read(Path file) throws IOException;
    }

    static BackupFile.Facts write(Path file, Content content, Check check) throws IOException {
        // two commands may write the same file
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
