package dev.quorumgate.admin.cli.base;

/** Aborts a CLI command with an exit code and an error message. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ExitCode exitCode;

    /** Creates an exception with a human-readable message, which may have several lines. */
    public CliException(ExitCode exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Returns the exception for an argument that names a missing file. */
    public static CliException noSuchFile(Object file) {
        return new CliException(ExitCode.NOT_FOUND, "there is no file '" + file + "'");
    }

    public ExitCode exitCode() {
        return exitCode;
    }
}
