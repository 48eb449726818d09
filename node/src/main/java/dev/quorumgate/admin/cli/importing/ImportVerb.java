package dev.quorumgate.admin.cli.importing;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.DurationConverter;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineVerb;
import dev.quorumgate.admin.cli.base.Texts;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Mood;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.AdminServiceGrpc.AdminServiceBlockingStub;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.SelectorParser;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code import}: copies the groups of a Pushgateway. */
@Command(
        name = "import",
        description = {
            "Copy the groups of a running Pushgateway.",
            "Each group is copied exactly, with the time of its last push. Groups that were pushed here since "
                    + "then, and groups"
                    + " that exist only here, do not change. The command can be repeated."
        })
public final class ImportVerb extends OnlineVerb {
    private static final Duration BETWEEN_WORDS = Duration.ofSeconds(5);

    @Parameters(
            paramLabel = "URL",
            description = "URL of the Pushgateway, including its path prefix: http://HOST:9091/prefix.")
    private String url = "";

    @Option(
            names = "--match",
            paramLabel = "MATCHERS",
            description = "Only groups that match, such as job=~\"etl-.*\",zone!=\"eu\". Can be given several times.")
    private List<String> match = List.of();

    @Option(names = "--dry-run", description = "Check each group, but store nothing.")
    private boolean isDryRun;

    @Option(names = "--user", paramLabel = "NAME", description = "User name for the Pushgateway.")
    private @Nullable String user;

    @Option(names = "--password-file", paramLabel = "FILE", description = "File with the password.")
    private @Nullable Path passwordFile;

    @Option(
            names = "--source-ca-file",
            paramLabel = "FILE",
            description = "Certificate authorities (PEM) for the Pushgateway. Default: those of the system.")
    private @Nullable Path authorityFile;

    @Option(
            names = "--total-timeout",
            paramLabel = "TIME",
            defaultValue = "1h",
            converter = DurationConverter.class,
            description =
                    "Time limit for the whole import. --timeout applies to each request. Default: ${DEFAULT-VALUE}.")
    private Duration totalTimeout = Duration.ZERO;

    private long spokenNanos = System.nanoTime();

    @Override
    protected Duration maxWait() {
        return totalTimeout;
    }

    @Override
    protected ExitCode run(Endpoints endpoints) throws Exception {
        GroupSelector selector = selector();
        SourceAddress address = address();
        AdminServiceBlockingStub cluster = endpoints.stubWithoutDeadline();
        Source source = Source.open(address, timeout());
        ImportWarnings losses = new ImportWarnings();
        try (Transfer transfer = new Transfer(
                request -> cluster.withDeadlineAfter(timeout().toNanos(), TimeUnit.NANOSECONDS)
                        .push(request),
                isDryRun)) {
            try {
                source.read(selector, losses, group -> {
                    transfer.push(group);
                    sayProgress(transfer.pushed().size());
                });
                transfer.finish();
            } catch (CliException | StatusRuntimeException e) {
                say("ended after " + transfer.pushed().size() + " groups; it is safe to repeat");
                throw e;
            }
            show(report(address, source, transfer.pushed(), losses));
            boolean isAnyRefused = transfer.pushed().stream().anyMatch(Transfer.Pushed::isRefused);
            return isAnyRefused ? ExitCode.FAILED : ExitCode.DONE;
        }
    }

    private GroupSelector selector() {
        try {
            return SelectorParser.selector(match);
        } catch (InvalidParameterException e) {
            throw usage("--match: " + e.getMessage());
        }
    }

    private SourceAddress address() throws IOException, GeneralSecurityException {
        SourceAddress address;
        try {
            address = SourceAddress.of(url);
        } catch (IllegalArgumentException e) {
            throw usage("'" + url + "': " + e.getMessage());
        }
        if ((user == null) != (passwordFile == null)) {
            throw usage("--user and --password-file must be used together");
        }
        if (user != null && passwordFile != null) {
            if (url.startsWith("http:")) {
                say("the password is sent unencrypted to " + address + "; use https if possible");
            }
            address = address.as(user, read("--password-file", passwordFile).replaceFirst("\\R$", ""));
        }
        return authorityFile == null ? address : address.trusting(authorities("--source-ca-file", authorityFile));
    }

    private void sayProgress(int groups) {
        if (System.nanoTime() - spokenNanos > BETWEEN_WORDS.toNanos()) {
            spokenNanos = System.nanoTime();
            say(groups + " groups so far");
        }
    }

    private Report report(SourceAddress address, Source source, List<Transfer.Pushed> groups, ImportWarnings losses) {
        List<Transfer.Pushed> stored =
                groups.stream().filter(Transfer.Pushed::isStored).toList();
        String done = isDryRun ? "would be stored" : "stored";
        Report report = new Report()
                .fact("source", Cell.of(address.toString()))
                .fact("source_version", Cell.of(source.version()))
                .fact("dry_run", Cell.of(isDryRun))
                .fact("stored", done, Cell.of(stored.size(), stored.size() + " groups"))
                .fact(
                        "series",
                        Cell.of(stored.stream()
                                .mapToInt(Transfer.Pushed::series)
                                .sum()))
                .fact("newer_here", "pushed here since", groups(groups, Transfer.Pushed::isNewerHere))
                .fact("refused", groups(groups, Transfer.Pushed::isRefused));
        Report.Section section = report.section("groups")
                .column("group")
                .number("families")
                .number("series")
                .column("result");
        for (Transfer.Pushed each : groups) {
            section.row(
                    Texts.group(each.labels()),
                    Cell.of(each.families()),
                    Cell.of(each.series()),
                    each.isRefused()
                            ? Cell.of("refused: " + each.refusal()).in(Mood.BAD)
                            : Cell.of(each.isNewerHere() ? "pushed here since, not changed" : done));
        }
        losses.appendTo(report);
        return report;
    }

    private static Cell groups(List<Transfer.Pushed> all, Predicate<Transfer.Pushed> which) {
        long count = all.stream().filter(which).count();
        return Cell.of(count, count + " groups");
    }
}
