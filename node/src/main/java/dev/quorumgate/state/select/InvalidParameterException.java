package dev.quorumgate.state.select;

/** A part of a request that cannot be parsed or used. This is a mistake of the client, not a fault. */
public final class InvalidParameterException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String parameter;

    /**
     * Creates a refusal.
     *
     * @param parameter name of the parameter, or place in the body, such as {@code pushes[2].labels}
     * @param message the mistake, and the expected form
     */
    public InvalidParameterException(String parameter, String message) {
        super(message, null, false, false);
        this.parameter = parameter;
    }

    public String parameter() {
        return parameter;
    }
}
