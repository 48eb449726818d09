package dev.quorumgate.admin.cli.base;

/** Ends a command early, with an exit code and a message. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ExitCode exitCode;

    /**
     * @param message for people; may have several lines
     */
    public CliException(ExitCode exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Returns the failure for an argument that names a missing file. */
    public static CliException noSuchFile(Object file) {
        return new CliException(ExitCode.NOT_FOUND, "there is no file '" + file + "'");
    }

    public ExitCode exitCode() {
        return exitCode;
    }
}
