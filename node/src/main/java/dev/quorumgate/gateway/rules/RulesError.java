package dev.quorumgate.gateway.rules;

/**
 * A reason why a rules document cannot be applied.
 *
 * @param file the name of the file within its directory, or an empty string if no single one is the cause
 * @param text the whole message, which may quote that file
 */
public record RulesError(String file, String text) {
    /** Creates an error from a message that begins with its line and column. */
    static RulesError inFile(String file, String message) {
        return new RulesError(file, (file.isEmpty() ? "" : file + ":") + message.replace("\n", "\\n"));
    }
}
