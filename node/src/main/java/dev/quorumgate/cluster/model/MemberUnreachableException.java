package dev.quorumgate.cluster.model;

/** Thrown if a node that an operation needs does not respond. */
public final class MemberUnreachableException extends NodeException {
    private static final long serialVersionUID = 1;

    private final String name;
    private final String address;

    /**
     * Creates the exception.
     *
     * @param reason the complete exception message, which describes the failure of the named node
     */
    public MemberUnreachableException(String name, String address, String reason) {
        super(reason);
        this.name = name;
        this.address = address;
    }

    public String name() {
        return name;
    }

    public String address() {
        return address;
    }
}
