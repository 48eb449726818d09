package dev.quorumgate.cluster.model;

/** The steps to replace a member that has lost its data, for all messages that recommend them. */
public final class RejoinInstructions {
    private RejoinInstructions() {}

    /** The steps for the node of this name. */
    public static String steps(String node) {
        return steps(node, "HOST:ADMINPORT of another member");
    }

    /** The same, if the admin address of another member is known. */
    public static String steps(String node, String member) {
        return "start it with an empty --storage.path, and add --cluster.join=" + member
                + " to its flags; then run: quorumgate member replace " + node;
    }
}
