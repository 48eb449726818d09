package dev.quorumgate.admin.cli.importing;

/** The other gateway answers, but not like a Pushgateway. */
final class SourceException extends Exception {
    private static final long serialVersionUID = 1;

    SourceException(String message) {
        super(message);
    }
}
