package dev.quorumgate.common.text;

/** Quotes the arguments of commands that are printed for an operator to paste into a POSIX shell. */
public final class ShellQuoting {
    private ShellQuoting() {}

    /** Returns the argument in single quotes, or unchanged if it has only plain characters and addresses. */
    public static String quote(String argument) {
        String withoutIpv6 = argument.replaceAll("\\[[\\w.%:]+]:", ":");
        return withoutIpv6.matches("[\\w@%+=:,./-]+") ? argument : "'" + argument.replace("'", "'\\''") + "'";
    }
}
