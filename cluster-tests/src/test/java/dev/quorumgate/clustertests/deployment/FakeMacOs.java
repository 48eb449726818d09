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
final class FakeMacOs {
    private static final String PROGRAMS =
            "awk basename bash cat chmod cksum cp curl dirname grep head ls mkdir mktemp mv nice perl ps rm"
                    + " sh sleep tail tee tr uname wc";

    /** Maps a program name to the shell code that its wrapper runs first, to emulate the macOS version. */
    private static final Map<String, String> WRAPPER_PRELUDES = Map.of(
            "readlink", rejectOptions("-[fem]"),
            "env", "[ \"$1\" != -C ] || exit 64",
            "find", rejectOptions("-printf"),
            "sed", rejectOptions("-[irz]|--*"),
            "sort", rejectOptions("-V"),
            "paste", "for last; do :; done; [ \"$last\" = - ] || exit 64",
            "stat",
                    rejectOptions("-c")
                            + "\n[ \"$(uname)\" = Darwin ] || set -- -c \"$(echo \"$2\" | tr zm sY)\" \"$3\"");

    private FakeMacOs() {}

    /** Installs the programs in {@code bin}, and returns the environment variables that make a script use them. */
    static Map<String, String> createEnvironment(Path bin) throws IOException, InterruptedException {
        Shell.runChecked(List.of("bash", "-c", "ln -sf $(type -P " + PROGRAMS + ") \"$0\"", bin.toString()));
        for (Map.Entry<String, String> wrapper : WRAPPER_PRELUDES.entrySet()) {
            String realProgram = Shell.runChecked(List.of("bash", "-c", "type -P " + wrapper.getKey()))
                    .strip();
            writeScript(bin.resolve(wrapper.getKey()), wrapper.getValue() + "\nexec " + realProgram + " \"$@\"");
        }
        Path startupFile =
                Files.writeString(bin.resolve("start"), "OSTYPE=darwin20; enable -n mapfile readarray 2>/dev/null\n");
        return Map.of("PATH", bin.toString(), "BASH_COMPAT", "32", "BASH_ENV", startupFile.toString());
    }

    /**
     * Writes an executable shell script. If {@code file} is a symbolic link, replaces the link rather than its target.
     */
    static void writeScript(Path file, String commands) throws IOException {
        Files.createDirectories(file.getParent());
        Files.deleteIfExists(file);
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static String rejectOptions(String options) {
        return "for each; do case $each in " + options + ") echo \"$0: illegal option $each\" >&2; exit 64; esac; done";
    }
}
