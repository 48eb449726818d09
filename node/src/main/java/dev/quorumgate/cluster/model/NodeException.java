package dev.quorumgate.cluster.model;

/** Thrown if a node cannot perform an administrative operation. The message gives the reason. */
public class NodeException extends Exception {
    private static final long serialVersionUID = 1;

    public NodeException(String message) {
        super(message);
    }
}
