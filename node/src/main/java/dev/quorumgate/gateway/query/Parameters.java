package dev.quorumgate.gateway.query;

import dev.quorumgate.state.select.InvalidParameterException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Validated URL query parameters. Unknown parameters are rejected, because a misspelled filter must not select all
 * groups.
 */
public final class Parameters {
    private final Map<String, List<String>> values;

    private Parameters(Map<String, List<String>> values) {
        this.values = values;
    }

    /**
     * Wraps query parameters after validating their names.
     *
     * @param allowedNames the allowed parameter names
     * @throws InvalidParameterException if there is an unknown parameter
     */
    public static Parameters of(Map<String, List<String>> values, String... allowedNames)
            throws InvalidParameterException {
        for (String name : values.keySet()) {
            if (!Arrays.asList(allowedNames).contains(name)) {
                throw new InvalidParameterException(
                        name,
                        "unknown parameter \"" + name + "\"; "
                                + (allowedNames.length == 0
                                        ? "this path has none"
                                        : "known parameters are " + String.join(", ", allowedNames)));
            }
        }
        return new Parameters(values);
    }

    public List<String> allValues(String name) {
        return values.getOrDefault(name, List.of());
    }

    /** Returns the value of a parameter that may occur at most once, or empty if it is absent. */
    public Optional<String> singleValue(String name) throws InvalidParameterException {
        List<String> occurrences = allValues(name);
        if (occurrences.size() > 1) {
            throw new InvalidParameterException(name, name + " occurs " + occurrences.size() + " times; use it once");
        }
        return occurrences.stream().findFirst();
    }

    /** Returns the value of a boolean parameter, which defaults to false. */
    public boolean booleanValue(String name) throws InvalidParameterException {
        String value = singleValue(name).orElse("false");
        if (!value.equals("true") && !value.equals("false")) {
            throw new InvalidParameterException(name, name + ": expected true or false, got \"" + value + "\"");
        }
        return value.equals("true");
    }

    /** Returns the value of an integer parameter that must be in the given range, or empty if it is absent. */
    public OptionalLong longValue(String name, long min, long max) throws InvalidParameterException {
        Optional<String> value = singleValue(name);
        if (value.isEmpty()) {
            return OptionalLong.empty();
        }
        try {
            long number = Long.parseLong(value.get());
            if (number >= min && number <= max) {
                return OptionalLong.of(number);
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw new InvalidParameterException(
                name, name + ": expected a whole number from " + min + " to " + max + ", got \"" + value.get() + "\"");
    }

    /** Returns the enum constant whose lowercase name is the parameter's value, or empty if the parameter is absent. */
    <E extends Enum<E>> Optional<E> enumValue(String name, Class<E> type) throws InvalidParameterException {
        Optional<String> value = singleValue(name);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        for (E constant : type.getEnumConstants()) {
            if (constant.name().toLowerCase(Locale.ROOT).equals(value.get())) {
                return Optional.of(constant);
            }
        }
        throw new InvalidParameterException(
                name,
                name + ": expected one of "
                        + Arrays.toString(type.getEnumConstants()).toLowerCase(Locale.ROOT) + ", got \"" + value.get()
                        + "\"");
    }
}
