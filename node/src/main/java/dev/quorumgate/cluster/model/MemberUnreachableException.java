package dev.quorumgate.cluster.model;

/** A node does not answer that is needed for a request. */
public final class MemberUnreachableException extends NodeException {
    private static final long serialVersionUID = 1;

    private final String name;
    private final String address;

    /** @param reason a sentence about {@code name} at {@code address} */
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
