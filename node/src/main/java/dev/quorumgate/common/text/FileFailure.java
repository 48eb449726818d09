package dev.quorumgate.common.text;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Builds messages for file system errors, because Java's own message is often only the file name. */
public final class FileFailure {
    private FileFailure() {}

    /** Returns a message with the file and the reason, such as {@code '/data/identity': permission denied}. */
    public static String describe(IOException failure) {
        if (failure instanceof FileSystemException fileError && fileError.getReason() == null) {
            return "'" + fileError.getFile() + "': " + describeReason(fileError);
        }
        return String.valueOf(failure.getMessage());
    }

    private static String describeReason(FileSystemException failure) {
        if (failure instanceof AccessDeniedException) {
            return "permission denied for user '" + System.getProperty("user.name") + "'";
        }
        if (failure instanceof NoSuchFileException) {
            return "there is no such file or directory";
        }
        if (failure instanceof NotDirectoryException) {
            return "it is not a directory";
        }
        return failure instanceof FileAlreadyExistsException
                ? "it already exists"
                : failure.getClass().getSimpleName();
    }
}
