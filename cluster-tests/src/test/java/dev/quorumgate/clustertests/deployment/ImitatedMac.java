package dev.quorumgate.clustertests.deployment;

import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/**
 * A fake macOS environment for shell scripts. It has only programs that macOS ships, rejects their GNU options, and
 * runs bash in 3.2 compatibility mode.
 */
final class ImitatedMac {
    private static final String PROGRAMS =
            "awk basename bash cat chmod cksum cp curl dirname grep head ls mkdir mktemp mv nice perl ps rm"
                    + " sh sleep tail tee tr uname wc";

    /** Maps a program name to the shell code that its wrapper runs first, to emulate the macOS version. */
    private static final Map<String, String> DIFFERENCES = Map.of(
            "readlink", refuse("-[fem]"),
            "env", "[ \"$1\" != -C ] || exit 64",
            "find", refuse("-printf"),
            "sed", refuse("-[irz]|--*"),
            "sort", refuse("-V"),
            "paste", "for last; do :; done; [ \"$last\" = - ] || exit 64",
            "stat", refuse("-c") + "\n[ \"$(uname)\" = Darwin ] || set -- -c \"$(echo \"$2\" | tr zm sY)\" \"$3\"");

    private ImitatedMac() {}

    /** Installs the programs in {@code bin}, and returns the environment variables that make a script use them. */
    static Map<String, String> environment(Path bin) throws IOException, InterruptedException {
        Shell.require(List.of("bash", "-c", "ln -sf $(type -P " + PROGRAMS + ") \"$0\"", bin.toString()));
        for (Map.Entry<String, String> each : DIFFERENCES.entrySet()) {
            String real = Shell.require(List.of("bash", "-c", "type -P " + each.getKey()))
                    .strip();
            program(bin.resolve(each.getKey()), each.getValue() + "\nexec " + real + " \"$@\"");
        }
        Path start =
                Files.writeString(bin.resolve("start"), "OSTYPE=darwin20; enable -n mapfile readarray 2>/dev/null\n");
        return Map.of("PATH", bin.toString(), "BASH_COMPAT", "32", "BASH_ENV", start.toString());
    }

    /**
     * Writes an executable shell script. If {@code file} is a symbolic link, replaces the link rather than its target.
     */
    static void program(Path file, String commands) throws IOException {
        Files.createDirectories(file.getParent());
        Files.deleteIfExists(file);
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static String refuse(String options) {
        return "for each; do case $each in " + options + ") echo \"$0: illegal option $each\" >&2; exit 64; esac; done";
    }
}
