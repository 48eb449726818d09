package dev.quorumgate.state.select;

/**
 * Thrown when a request parameter or body field is malformed or unusable. Indicates a client error, not a server fault.
 */
public final class InvalidParameterException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String parameter;

    /**
     * Creates the exception.
     *
     * @param parameter the parameter name, or a path in the body such as {@code pushes[2].labels}
     * @param message describes the error and the expected form
     */
    public InvalidParameterException(String parameter, String message) {
        super(message, null, false, false);
        this.parameter = parameter;
    }

    public String parameter() {
        return parameter;
    }
}
