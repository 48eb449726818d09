package dev.quorumgate.admin.cli;

import dev.quorumgate.admin.cli.base.CommandClock;
import dev.quorumgate.admin.cli.base.ExitCode;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The stdout and stderr of a command. Unlike {@link System#out}, they make the command fail if its output is lost. */
public final class StandardStreams {
    private final PrintWriter out;
    private final PrintWriter err;
    private @Nullable IOException failure;

    public StandardStreams(OutputStream stdout, OutputStream stderr) {
        this.out = newWriter(new FailureRecorder(stdout));
        this.err = newWriter(stderr);
    }

    public static StandardStreams ofProcess() {
        return new StandardStreams(new FileOutputStream(FileDescriptor.out), new FileOutputStream(FileDescriptor.err));
    }

    /** Prints a text to stdout, and returns the exit code. */
    public int print(String text) {
        out.print(text);
        return finish(ExitCode.DONE.number());
    }

    /** Runs a CLI command, and returns its exit code. */
    public int run(List<String> arguments) {
        return finish(Cli.run(arguments, out, err));
    }

    private int finish(int code) {
        out.flush();
        // A reader such as head closes the pipe once it has all that it wants.
        if (failure == null || "Broken pipe".equals(failure.getMessage())) {
            return code;
        }
        err.println("quorumgate: cannot write to stdout: " + failure.getMessage());
        err.flush();
        return code == ExitCode.DONE.number() ? ExitCode.FAILED.number() : code;
    }

    private static PrintWriter newWriter(OutputStream stream) {
        return new PrintWriter(CommandClock.stoppingFor(stream), false, StandardCharsets.UTF_8);
    }

    /** Records the cause of a failed write, which {@link PrintWriter} would discard. */
    private final class FailureRecorder extends FilterOutputStream {
        FailureRecorder(OutputStream target) {
            super(target);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                out.write(bytes, offset, length);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        }
    }
}
