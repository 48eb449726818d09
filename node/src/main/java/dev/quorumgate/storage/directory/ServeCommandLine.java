package dev.quorumgate.storage.directory;

import dev.quorumgate.common.text.ShellQuoting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The {@code quorumgate serve} command line that starts a node.
 *
 * @param flags the flags, each in the form {@code --name=value}
 */
public record ServeCommandLine(List<String> flags) {

    public ServeCommandLine {
        flags = List.copyOf(flags);
    }

    /** Returns the value of the named flag, unless it is absent or empty. */
    public Optional<String> findValue(String name) {
        return flags.stream()
                .filter(flag -> parseFlagName(flag).equals(name))
                .map(flag -> flag.substring(flag.indexOf('=') + 1))
                .findFirst()
                .filter(value -> !value.isEmpty());
    }

    /** Returns a copy in which the flag is added, or replaces the first flag with the same name. */
    public ServeCommandLine withFlag(String name, String value) {
        String flag = "--" + name + "=" + value;
        List<String> newFlags = new ArrayList<>(flags);
        int index = 0;
        while (index < newFlags.size() && !parseFlagName(newFlags.get(index)).equals(name)) {
            index++;
        }
        if (index < newFlags.size()) {
            newFlags.set(index, flag);
        } else {
            newFlags.add(flag);
        }
        return new ServeCommandLine(newFlags);
    }

    /** Returns a copy without the named flags. */
    public ServeCommandLine withoutFlags(Set<String> names) {
        return new ServeCommandLine(flags.stream()
                .filter(flag -> !names.contains(parseFlagName(flag)))
                .toList());
    }

    @Override
    public String toString() {
        return "quorumgate serve " + flags.stream().map(ShellQuoting::quote).collect(Collectors.joining(" "));
    }

    private static String parseFlagName(String flag) {
        return flag.replaceFirst("^--", "").replaceFirst("(?s)=.*", "");
    }
}
