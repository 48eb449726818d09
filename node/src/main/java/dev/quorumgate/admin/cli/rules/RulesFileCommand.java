package dev.quorumgate.admin.cli.rules;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.BoundedFileReader;
import dev.quorumgate.gateway.rules.RulesText;
import dev.quorumgate.proto.admin.ApplyRulesReply;
import dev.quorumgate.proto.admin.ApplyRulesRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class for the commands that read a rules document from a file, a directory or stdin. */
abstract class RulesFileCommand extends RulesChangeCommand {
    @Parameters(
            paramLabel = "FILE",
            description = "The rules in YAML, a directory of such files, or - for stdin. See docs/rules.md.")
    private String file = "";

    @Option(
            names = "--if-version",
            paramLabel = "N",
            description =
                    "Reject the file if the rules have changed since this version, which 'rules get -o json' shows.")
    private @Nullable Long expectedVersion;

    final String file() {
        return file;
    }

    final boolean readsStdin() {
        return Set.of("-", "/dev/stdin", "/dev/fd/0").contains(file);
    }

    final String readRulesText() throws IOException {
        if (!readsStdin() && Files.notExists(Path.of(file))) {
            throw CliException.noSuchFile(file);
        }
        return readsStdin()
                ? RulesText.normalizeLineEndings(BoundedFileReader.readText("stdin", System.in, RulesText.BYTES_MAX))
                : RulesText.read(Path.of(file));
    }

    final OptionalLong expectedVersion() {
        if (expectedVersion != null && expectedVersion < 0) {
            throw new CliException(ExitCode.USAGE, "--if-version must be 0 or more");
        }
        return expectedVersion == null ? OptionalLong.empty() : OptionalLong.of(expectedVersion);
    }

    final ApplyRulesReply sendAndPrintWarnings(ApplyRulesRequest.Builder request) throws Exception {
        ApplyRulesReply reply = sendRules(file, request, expectedVersion());
        if (RulesText.hasFiles(reply.getPreviousText()) && !RulesText.hasFiles(request.getText())) {
            printMessage(
                    "warning: the cluster's rules have several files, and this file replaces all of them; to change one, pass the whole directory");
        }
        printWarnings(reply);
        if (request.getDryRun() && reply.getNeedsConfirmation()) {
            printMessage("warning: these rules lock clients out, so 'rules apply' needs --yes;"
                    + " --rules.file applies them without confirmation");
        }
        return reply;
    }
}
