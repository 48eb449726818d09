package dev.quorumgate.storage.directory;

import dev.quorumgate.common.text.ShellQuoting;
import java.util.ArrayList;
import java.util.List;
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

    /** Returns a copy in which the flag is added, or replaces the first flag with the same name. */
    public ServeCommandLine with(String name, String value) {
        String flag = "--" + name + "=" + value;
        List<String> changed = new ArrayList<>(flags);
        int at = 0;
        while (at < changed.size() && !nameOf(changed.get(at)).equals(name)) {
            at++;
        }
        if (at < changed.size()) {
            changed.set(at, flag);
        } else {
            changed.add(flag);
        }
        return new ServeCommandLine(changed);
    }

    /** Returns a copy without the named flags. */
    public ServeCommandLine without(Set<String> names) {
        return new ServeCommandLine(
                flags.stream().filter(flag -> !names.contains(nameOf(flag))).toList());
    }

    @Override
    public String toString() {
        return "quorumgate serve " + flags.stream().map(ShellQuoting::quote).collect(Collectors.joining(" "));
    }

    private static String nameOf(String flag) {
        return flag.replaceFirst("^--", "").replaceFirst("(?s)=.*", "");
    }
}
