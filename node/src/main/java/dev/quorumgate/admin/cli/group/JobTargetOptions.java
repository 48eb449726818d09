package dev.quorumgate.admin.cli.group;

import dev.quorumgate.state.select.PromQl;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The argument and the flags that name a job or one of its checks. */
final class JobTargetOptions {
    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The job.")
    private Optional<String> jobArgument = Optional.empty();

    @Option(names = "--job", paramLabel = "NAME", description = "The job, as an alternative to the argument.")
    private Optional<String> jobOption = Optional.empty();

    @Option(
            names = "-g",
            paramLabel = "LABEL=VALUE",
            description = "Only the check with exactly these labels besides job. Repeat the flag for each label.")
    private Map<String, String> labels = new TreeMap<>();

    @Option(
            names = "--check",
            paramLabel = "ID",
            description =
                    "Only this check, as 'job list --job' shows it. '{}' is the check with no labels besides job.")
    private Optional<String> check = Optional.empty();

    boolean isEmpty() {
        return jobArgument.isEmpty() && jobOption.isEmpty() && check.isEmpty() && labels.isEmpty();
    }

    Optional<String> findUsageError() {
        if (jobArgument.isPresent() == jobOption.isPresent()) {
            return Optional.of("specify one job, as the argument or with --job");
        }
        return check.filter(any -> !labels.isEmpty()).map(any -> "use -g or --check, not both");
    }

    String job() {
        return jobArgument.orElseGet(jobOption::orElseThrow);
    }

    Optional<String> checkId() {
        return labels.isEmpty()
                ? check
                : Optional.of(labels.entrySet().stream()
                        .map(label -> PromQl.quote(label.getKey()) + "=" + PromQl.quote(label.getValue()))
                        .collect(Collectors.joining(",")));
    }
}
