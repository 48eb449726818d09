package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.CommandClock;
import dev.quorumgate.admin.cli.base.DurationConverter;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.IdleCallTimeout;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.base.Terminal;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.proto.admin.BackupPart;
import dev.quorumgate.proto.admin.SaveBackupRequest;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code backup save}: writes a backup of a running cluster to a file. */
@Command(
        name = "save",
        description = {
            "Back up all stored groups. The backup contains every push that was acknowledged before the "
                    + "command started.",
            "The cluster keeps accepting pushes. The file appears once it is complete and verified."
        })
public final class BackupSaveCommand extends OnlineCommand {
    /**
     * The minimum timeout for the first chunk. The node must first apply all acknowledged pushes and take a snapshot.
     */
    private static final Duration FIRST_CHUNK_TIMEOUT = Duration.ofSeconds(45);

    private static final Path STANDARD_OUTPUT = Path.of("-");

    @Parameters(paramLabel = "FILE", description = "The file to write, or - for stdout.")
    private Path file = Path.of("");

    @Option(
            names = "--from",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Take the backup from this member. Default: the node that the command connects to.")
    private String sourceMember = "";

    @Option(
            names = "--allow-stale",
            description = "Allow a backup from a node that has no quorum. The backup may lack acknowledged pushes.")
    private boolean isStaleAllowed;

    @Option(names = "--overwrite", description = "Replace FILE if it exists.")
    private boolean isOverwriting;

    @Option(
            names = "--total-timeout",
            paramLabel = "TIME",
            defaultValue = "1h",
            converter = DurationConverter.class,
            description =
                    "Time limit for the whole backup. --timeout applies to each chunk after the first. Default: ${DEFAULT-VALUE}.")
    private Duration totalTimeout = Duration.ZERO;

    @Override
    protected Duration maxWait() {
        return totalTimeout;
    }

    @Override
    protected ExitCode run(Endpoints endpoints) throws IOException {
        if (file.equals(STANDARD_OUTPUT)) {
            if (Terminal.isTerminal(Terminal.STDOUT)) {
                throw usageError(
                        "a terminal would damage the backup; redirect stdout, and run ssh, docker or kubectl without -t");
            }
            downloadBackup(endpoints, CommandClock.stoppingFor(new FileOutputStream(FileDescriptor.out)));
            printMessage("to check the result: quorumgate backup verify");
            return ExitCode.DONE;
        }
        if (Files.exists(file) && (!Files.isRegularFile(file) || isFileDescriptor(file))) {
            throw new CliException(
                    ExitCode.REFUSED, "'" + file + "' is not a regular file; specify a file, or - for stdout");
        }
        if (Files.exists(file) && !isOverwriting) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "'" + file + "' already exists; choose another name, or replace it with --overwrite");
        }
        long startNanos = System.nanoTime();
        BackupFile.Metadata facts =
                BackupFileCreator.write(file, out -> downloadBackup(endpoints, out), BackupFile::inspect);
        printReport(BackupReport.of(file, facts)
                .addField("millis", "time", Cell.ofMillis((System.nanoTime() - startNanos) / 1_000_000)));
        return ExitCode.DONE;
    }

    /** Returns whether an existing path is a link such as {@code /dev/stdout}, which may lead to a regular file. */
    private static boolean isFileDescriptor(Path path) throws IOException {
        Path link = path.toAbsolutePath();
        return link.resolveSibling(".").toRealPath().toString().matches("/proc/.+/fd|/dev/fd")
                || (Files.isSymbolicLink(link) && isFileDescriptor(link.resolveSibling(Files.readSymbolicLink(link))));
    }

    private void downloadBackup(Endpoints endpoints, OutputStream out) throws IOException {
        SaveBackupRequest request = SaveBackupRequest.newBuilder()
                .setName(sourceMember)
                .setAllowStale(isStaleAllowed)
                .build();
        Duration firstTimeout = timeout().compareTo(FIRST_CHUNK_TIMEOUT) < 0 ? FIRST_CHUNK_TIMEOUT : timeout();
        try (IdleCallTimeout idleTimeout = IdleCallTimeout.start(firstTimeout, timeout(), "no data arrived")) {
            idleTimeout.run(() -> {
                Iterator<BackupPart> chunks = endpoints.stub().saveBackup(request);
                while (chunks.hasNext()) {
                    chunks.next().getBytes().writeTo(out);
                    idleTimeout.recordProgress();
                }
            });
        }
    }
}
