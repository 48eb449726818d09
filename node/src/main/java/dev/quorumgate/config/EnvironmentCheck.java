package dev.quorumgate.config;

import dev.quorumgate.common.text.SpellingSuggestions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Detects environment variables that look like Quorumgate settings but have no effect. */
final class EnvironmentCheck {
    /** The environment variables that scripts and CLI commands read, and that correspond to no server flag. */
    private static final Set<String> NON_FLAG_VARIABLES = Set.of(
            "QUORUMGATE_JAVA_HOME",
            "QUORUMGATE_JAVA_OPTS",
            "QUORUMGATE_PROFILE",
            "QUORUMGATE_CLASS_ARCHIVE",
            "QUORUMGATE_MAINTENANCE",
            DefaultStorage.PATH_VARIABLE,
            LocalService.FLAGS_FILE_VARIABLE,
            "QUORUMGATE_CLUSTER",
            "QUORUMGATE_ENDPOINTS",
            "QUORUMGATE_TIMEOUT",
            "QUORUMGATE_TLS_DIR",
            "QUORUMGATE_TLS_CERT_FILE",
            "QUORUMGATE_TLS_KEY_FILE",
            "QUORUMGATE_TLS_CA_FILE",
            "QUORUMGATE_URL",
            "QUORUMGATE_RUN_CONFIG",
            "QUORUMGATE_CACHE",
            "QUORUMGATE_PEERS_SUITES");

    /**
     * Matches the variables that Kubernetes injects into containers for each Service, such as a Service named
     * {@code quorumgate}.
     */
    private static final Pattern KUBERNETES_VARIABLE =
            Pattern.compile("\\w+_(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT(_\\d+_(TCP|UDP|SCTP)(_\\w+)?)?)");

    private static final Pattern FLAG_NAME = Pattern.compile("(?:^|[\\s\"'])(--(?:no-)?([\\w.-]+))");

    private EnvironmentCheck() {}

    /** Returns a warning for each environment variable that looks like a flag but has no effect. */
    static List<String> collectWarnings(Map<String, String> environment, FlagValues values) {
        List<String> knownVariables = Stream.concat(
                        Flag.all().stream().map(Flag::environmentVariable),
                        NON_FLAG_VARIABLES.stream().sorted())
                .toList();
        List<String> warnings = new ArrayList<>();
        for (String name : new TreeSet<>(environment.keySet())) {
            if (name.startsWith(Flag.ENVIRONMENT_PREFIX)
                    && !knownVariables.contains(name)
                    && !KUBERNETES_VARIABLE.matcher(name).matches()) {
                warnings.add("environment variable " + name + " has no effect; did you mean "
                        + SpellingSuggestions.findClosest(name, knownVariables) + "?");
            }
        }
        List<String> ignored = findIgnoredFlags(environment.getOrDefault("ARGS", ""), values);
        if (!ignored.isEmpty()) {
            warnings.add(
                    "environment variable ARGS has no effect, so the node runs without " + String.join(", ", ignored)
                            + "; move the flags to /etc/quorumgate/flags, one per line, or to the command line");
        }
        return warnings;
    }

    /**
     * Returns the flags in the {@code ARGS} variable that the node did not receive. Returns only flag names, because
     * values may contain passwords.
     *
     * <p>Debian's Pushgateway service reads its flags from {@code ARGS}. A custom unit may still pass them to the node,
     * and other programs use the same variable.
     */
    private static List<String> findIgnoredFlags(String arguments, FlagValues values) {
        return FLAG_NAME
                .matcher(arguments)
                .results()
                .flatMap(
                        match -> Flag.findByName(match.group(2))
                                .filter(flag -> !values.isSet(flag))
                                .map(flag -> match.group(1))
                                .stream())
                .distinct()
                .toList();
    }
}
