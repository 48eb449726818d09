package dev.quorumgate.config;

import dev.quorumgate.common.text.SpellingSuggestions;
import dev.quorumgate.common.text.ValidationErrors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The raw string values of the flags set on the command line or in the environment. */
final class FlagValues {
    private static final String NEGATION_PREFIX = "no-";

    private final Map<Flag, List<String>> explicitValues = new EnumMap<>(Flag.class);
    private final ValidationErrors<Flag> errors;

    /**
     * Parses {@code --flag=value}, {@code --flag value}, {@code --switch}, {@code --no-switch} and {@code @FILE}. The
     * command line takes precedence over the environment.
     */
    FlagValues(List<String> commandLine, Map<String, String> environment, ValidationErrors<Flag> errors) {
        this.errors = errors;
        readArguments(new ArgumentFiles(errors).expand(commandLine));
        readEnvironment(environment);
    }

    /** Returns the last value set for the flag, or the flag's default. */
    String get(Flag flag) {
        List<String> values = getAll(flag);
        return values.get(values.size() - 1);
    }

    List<String> getAll(Flag flag) {
        return explicitValues.getOrDefault(flag, List.of(flag.defaultValue()));
    }

    boolean isSet(Flag flag) {
        return explicitValues.containsKey(flag);
    }

    /**
     * Parses an address from a flag value. If the address is invalid, records an error and returns a placeholder with
     * no host and port 0.
     */
    ListenAddress parseAddress(Flag flag, String text) {
        return ListenAddress.parse(text).orElseGet(() -> {
            errors.add(flag, "expected host:port, :port or [ipv6]:port, with a port up to 65535, got '" + text + "'");
            return new ListenAddress("", 0);
        });
    }

    /** Returns the explicitly set flags, including those from the environment, as command-line arguments. */
    List<String> asArguments() {
        return explicitValues.entrySet().stream()
                .flatMap(entry -> entry.getValue().stream().map(value -> entry.getKey() + "=" + value))
                .toList();
    }

    private void readArguments(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (argument.isEmpty() || argument.equals("--")) {
                continue; // an unset shell variable leaves an empty argument, and -- ends the flags
            }
            if (!argument.startsWith("--")) {
                errors.add("unexpected argument '" + argument + "'; flags begin with --");
                continue;
            }
            String[] parts = argument.substring(2).split("=", 2);
            String name = parts[0];
            boolean hasValue = parts.length == 2;
            boolean valueFollows = !hasValue
                    && i + 1 < arguments.size()
                    && !arguments.get(i + 1).startsWith("--");
            Optional<Flag> negated = findNegatedFlag(name);
            Optional<Flag> flag = negated.or(() -> Flag.findByName(name));
            if (flag.isEmpty()) {
                String value = hasValue ? parts[1] : valueFollows ? arguments.get(i + 1) : "";
                errors.add("--" + name + ": "
                        + UnsupportedFlags.findMigrationAdvice(name, value).orElseGet(() -> describeUnknownFlag(name)));
                i += valueFollows ? 1 : 0; // do not report the flag's value as a second error
            } else if (negated.isPresent() && hasValue) {
                errors.add("--" + name + ": takes no value; write " + flag.get() + "=true or =false");
            } else if (hasValue) {
                put(flag.get(), parts[1]);
            } else if (flag.get().isSwitch()) {
                put(flag.get(), negated.isPresent() ? "false" : "true");
            } else if (valueFollows) {
                put(flag.get(), arguments.get(++i));
            } else {
                errors.add(flag.get(), "needs a value");
            }
        }
    }

    private static String describeUnknownFlag(String name) {
        if (name.contains(" ")) {
            return "write a flag as --name=value, and each flag as a separate argument";
        }
        return "unknown flag"
                + SpellingSuggestions.findLikelyMatch(
                                name, Flag.all().stream().map(Flag::flagName).toList())
                        .map(suggestion -> "; did you mean --" + suggestion + "?")
                        .orElse("; --help lists them all");
    }

    /** Returns the boolean flag that a name of the form {@code no-FLAG} turns off, or empty for any other name. */
    private static Optional<Flag> findNegatedFlag(String name) {
        return name.startsWith(NEGATION_PREFIX)
                ? Flag.findByName(name.substring(NEGATION_PREFIX.length())).filter(Flag::isSwitch)
                : Optional.empty();
    }

    private void put(Flag flag, String value) {
        if (isSet(flag) && !flag.isRepeatable()) {
            errors.add(flag, "given more than once");
        }
        explicitValues.computeIfAbsent(flag, unused -> new ArrayList<>()).add(value);
    }

    private void readEnvironment(Map<String, String> environment) {
        for (Flag flag : Flag.all()) {
            // An environment file that was saved on Windows has a carriage return after each value.
            String value =
                    environment.getOrDefault(flag.environmentVariable(), "").strip();
            if (!value.isEmpty() && !isSet(flag)) {
                explicitValues.put(flag, flag.isRepeatable() ? Arrays.asList(value.split(",")) : List.of(value));
            }
        }
    }
}
