package dev.quorumgate.admin.cli.importing;

/** Thrown if the import source responds, but not in the Pushgateway's format. */
final class SourceException extends Exception {
    private static final long serialVersionUID = 1;

    SourceException(String message) {
        super(message);
    }
}
