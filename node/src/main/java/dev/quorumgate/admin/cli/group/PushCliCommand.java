package dev.quorumgate.admin.cli.group;

import com.google.protobuf.ByteString;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.CommandClock;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.PushReply;
import dev.quorumgate.proto.admin.PushRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code push}: pushes metrics from a file or stdin through the admin service. */
@Command(name = "push", description = "Push metrics from a file.")
public final class PushCliCommand extends OnlineCommand {
    private static final String STANDARD_INPUT = "-";

    @Parameters(
            paramLabel = "FILE",
            description = "File with metrics in text, OpenMetrics or protobuf format, or - for stdin.")
    private String file = STANDARD_INPUT;

    @Mixin
    private GroupingKeyOptions group = new GroupingKeyOptions();

    @Option(
            names = "--replace",
            description =
                    "Replace the whole group, like PUT. Otherwise only metrics with the same names are replaced, like POST.")
    private boolean isReplacing;

    @Option(
            names = "--content-type",
            paramLabel = "TYPE",
            defaultValue = "",
            description = "Content type of the file. Default: text.")
    private String contentType = "";

    @Option(
            names = "--idempotency-key",
            paramLabel = "KEY",
            description =
                    "An aggregated group adds a push with this key only once, so the command is safe to retry. Default:"
                            + " a random key.")
    private String idempotencyKey = UUID.randomUUID().toString();

    @Option(names = "--dry-run", description = "Check the push, but store nothing.")
    private boolean isDryRun;

    @Override
    protected ExitCode run(Endpoints endpoints) throws IOException {
        if (group.labels().isEmpty()) {
            throw usageError("specify the group with --job JOB, and -g NAME=VALUE for each additional label");
        }
        ByteString body = CommandClock.whileStopped(this::readBody);
        PushReply reply = send(
                endpoints,
                PushRequest.newBuilder()
                        .addAllLabels(group.labels())
                        .setContentType(contentType)
                        .setBody(body)
                        .setReplaceGroup(isReplacing)
                        .setDryRun(isDryRun)
                        .setIdempotencyKey(idempotencyKey)
                        .build());
        boolean isAccepted = reply.getStatus() < 400;
        printReport(new Report()
                .addField("accepted", Cell.ofYesNo(isAccepted))
                .addField("dry_run", Cell.ofYesNo(isDryRun))
                .addField("status", Cell.of(reply.getStatus()))
                .addField("text", Cell.of(reply.getText()))
                .addField("families", Cell.of(reply.getFamilies()))
                .addField("series", Cell.of(reply.getSeries())));
        if (!reply.getHint().isEmpty()) {
            printMessage("hint: " + reply.getHint());
        }
        return isAccepted ? ExitCode.DONE : ExitCode.FAILED;
    }

    private PushReply send(Endpoints endpoints, PushRequest request) {
        try {
            return endpoints.stub().push(request);
        } catch (StatusRuntimeException e) {
            if (!isDryRun && isOutcomeUnknown(e)) {
                printMessage("to retry this push without counting it twice, add --idempotency-key=" + idempotencyKey);
            }
            throw e;
        }
    }

    private ByteString readBody() throws IOException {
        if (file.equals(STANDARD_INPUT)) {
            return ByteString.readFrom(System.in);
        }
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return ByteString.readFrom(in);
        } catch (NoSuchFileException e) {
            throw CliException.noSuchFile(file);
        }
    }
}
