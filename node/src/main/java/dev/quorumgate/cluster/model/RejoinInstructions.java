package dev.quorumgate.cluster.model;

/** Formats the instructions for replacing a member that has lost its data, which several error messages include. */
public final class RejoinInstructions {
    private RejoinInstructions() {}

    /** Returns the instructions for replacing the named node, with a placeholder for the join address. */
    public static String format(String node) {
        return format(node, "HOST:ADMINPORT of another member");
    }

    /** Returns the instructions for replacing the named node, given the admin address of another member. */
    public static String format(String node, String joinAddress) {
        return "start it with an empty --storage.path, and add --cluster.join=" + joinAddress
                + " to its flags; then run: quorumgate member replace " + node;
    }
}
