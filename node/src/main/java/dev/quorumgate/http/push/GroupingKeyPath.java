package dev.quorumgate.http.push;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Parses the grouping key in a push path: {@code /metrics/job/JOB}, followed by any number of {@code /NAME/VALUE}
 * pairs. The suffix {@code @base64} on {@code job} or a name marks the value as base64, with or without padding.
 *
 * <p>The rules and error messages match Pushgateway 1.11. If a name is repeated, the last value wins, and a pair named
 * {@code job} is ignored. Until they are decoded as UTF-8, path components are byte strings, with one character per
 * byte.
 */
public final class GroupingKeyPath {
    /** The prefix before {@code /job} in a push path. */
    static final String PUSH_BASE = "/metrics";

    private static final String BASE64_SUFFIX = "@base64";
    private static final String JOB_PATH = "/job/";
    private static final String BASE64_JOB_PATH = "/job" + BASE64_SUFFIX + "/";
    private static final String RESERVED_PREFIX = "__";
    private static final String BASE64_ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final String PAIRS_ADVICE =
            "\na path is /metrics/job/JOB, then /NAME/VALUE for each label;" + " a slash in a value is written %2F";
    private static final String EMPTY_VALUE_ADVICE =
            "\nthe path has an empty component; an empty label value is written NAME@base64/=";
    private static final String BASE64_ADVICE =
            "\nthe alphabet is the URL-safe one, A-Z a-z 0-9 - and _, with or without"
                    + " = at the end: printf %s VALUE | base64 -w0 | tr +/ -_";
    private static final String NAME_ADVICE =
            "\nlabel names consist of letters, digits and underscores, and must not start with a digit or __; other names that do not start with __ need --push.enable-utf8-names";

    /** More pairs are rejected before the path is split. It exceeds the label limit, because names may be repeated. */
    private static final int PAIRS_MAX = 2 * GroupingKey.LABELS_MAX;

    private final String jobComponent;
    private final boolean isJobBase64;
    /** The path components after the job name: alternating label names and values. */
    private final List<String> pairs;

    private final NameRules nameRules;

    private GroupingKeyPath(String jobComponent, boolean isJobBase64, List<String> pairs, NameRules nameRules) {
        this.jobComponent = jobComponent;
        this.isJobBase64 = isJobBase64;
        this.pairs = pairs;
        this.nameRules = nameRules;
    }

    /**
     * Parses the grouping key from a request path.
     *
     * @param path a path that has matched a route with a grouping key
     * @param base the route's prefix before {@code /job}
     * @throws RequestException if the path is malformed, with the Pushgateway's error message
     */
    public static GroupingKey parse(RequestPath path, String base, NameRules nameRules) {
        GroupingKeyPath keyPath = split(path, base, nameRules);
        try {
            return keyPath.toGroupingKey();
        } catch (RequestException malformed) {
            throw keyPath.withIntendedGroup(malformed);
        }
    }

    private static GroupingKeyPath split(RequestPath path, String base, NameRules nameRules) {
        // An encoded slash belongs to its value, unless the client has encoded the whole path.
        boolean hasLiteralSlashes =
                path.decoded().startsWith(base + JOB_PATH) || path.decoded().startsWith(base + BASE64_JOB_PATH);
        RequestPath keyPath = (hasLiteralSlashes ? path : path.withEncodedSlashesAsSeparators()).withoutPrefix(base);
        checkPairCount(keyPath);
        List<String> components = keyPath.components();
        List<String> pairs = components.subList(2, components.size());
        // Ignore a trailing slash, which scripts produce from a base URL that ends in a slash.
        boolean endsInSlash =
                pairs.size() % 2 != 0 && pairs.get(pairs.size() - 1).isEmpty();
        return new GroupingKeyPath(
                components.get(1),
                components.get(0).endsWith(BASE64_SUFFIX),
                endsInSlash ? pairs.subList(0, pairs.size() - 1) : pairs,
                nameRules);
    }

    /** Rejects a path with far too many labels, whose components would take up to 50 times its size. */
    static void checkPairCount(RequestPath path) {
        int pairCount = CharMatcher.is('/').countIn(path.decoded()) / 2;
        if (pairCount > PAIRS_MAX) {
            throw tooManyLabelsError(pairCount);
        }
    }

    private static RequestException tooManyLabelsError(int count) {
        return new RequestException(
                RefusalReason.MALFORMED,
                Reason.of(
                        "too many grouping labels: %s, the limit is %s\nput labels whose value differs between series on the metrics instead",
                        count, GroupingKey.LABELS_MAX));
    }

    /**
     * Adds the readable labels of a path to its rejection, so that the job's owners find it among the refused pushes.
     */
    private RequestException withIntendedGroup(RequestException refusal) {
        Optional<String> job = tryDecodeValue(jobComponent, isJobBase64).filter(name -> !name.isEmpty());
        if (job.isEmpty()) {
            return refusal;
        }
        Map<String, String> labels = new TreeMap<>();
        boolean isPartial = pairs.size() % 2 != 0;
        for (int i = 0; i + 1 < pairs.size(); i += 2) {
            boolean isBase64 = pairs.get(i).endsWith(BASE64_SUFFIX);
            String rawName = pairs.get(i).substring(0, pairs.get(i).length() - (isBase64 ? BASE64_SUFFIX.length() : 0));
            Optional<String> name = parseLabelName(rawName).or(() -> tryDecodeUtf8(rawName));
            Optional<String> value = tryDecodeValue(pairs.get(i + 1), isBase64);
            if (rawName.isEmpty() || name.isEmpty() || value.isEmpty()) {
                isPartial = true;
            } else {
                labels.put(name.get(), value.get());
            }
        }
        labels.put(GroupingKey.JOB, job.get());
        return refusal.withIntendedGroup(GroupingKey.of(labels), isPartial);
    }

    private static Optional<String> tryDecodeValue(String component, boolean isBase64) {
        try {
            return tryDecodeUtf8(isBase64 ? decodeBase64Component(component, UnaryOperator.identity()) : component);
        } catch (RequestException invalidBase64) {
            return Optional.empty();
        }
    }

    private GroupingKey toGroupingKey() {
        String job = decodeJobName();
        Map<String, String> labels = new TreeMap<>();
        parseLabelPairsInto(labels);
        if (job.isEmpty()) {
            throw new RequestException(
                    RefusalReason.MALFORMED, Reason.of("job name is required\nthe value of job must not be empty"));
        }
        labels.put(GroupingKey.JOB, job); // overrides any pair named job
        if (labels.size() > GroupingKey.LABELS_MAX) {
            throw tooManyLabelsError(labels.size());
        }
        List<Label> decoded = new ArrayList<>(labels.size());
        for (Map.Entry<String, String> label : labels.entrySet()) {
            decoded.add(new Label(label.getKey(), decodeLabelValue(label.getKey(), label.getValue())));
        }
        return GroupingKey.of(decoded);
    }

    private String decodeJobName() {
        return isJobBase64
                ? decodeBase64Component(jobComponent, decodedPrefix -> "in job name " + quote(decodedPrefix))
                : jobComponent;
    }

    private void parseLabelPairsInto(Map<String, String> labels) {
        // Only the last label value may be empty. For any other empty component, the Pushgateway redirects to a path
        // without it, which has different labels.
        boolean hasEmptyComponent = pairs.indexOf("") >= 0 && pairs.indexOf("") < pairs.size() - 1;
        if (pairs.size() % 2 != 0) {
            throw new RequestException(
                    RefusalReason.MALFORMED,
                    Reason.of(
                            "odd number of components in label string %s%s",
                            quoteLabelPairs(), Reason.ofPublic(hasEmptyComponent ? EMPTY_VALUE_ADVICE : PAIRS_ADVICE)));
        }
        for (int i = 0; i < pairs.size(); i += 2) {
            String component = pairs.get(i);
            String value = pairs.get(i + 1);
            boolean isBase64 = component.endsWith(BASE64_SUFFIX);
            String rawName = isBase64 ? component.substring(0, component.length() - BASE64_SUFFIX.length()) : component;
            Optional<String> name = parseLabelName(rawName);
            if (name.isEmpty()) {
                throw new RequestException(
                        RefusalReason.MALFORMED,
                        Reason.of(
                                "improper label name %s%s",
                                quote(rawName), Reason.ofPublic(hasEmptyComponent ? EMPTY_VALUE_ADVICE : NAME_ADVICE)));
            }
            labels.put(
                    name.get(),
                    isBase64
                            ? decodeBase64Component(
                                    value,
                                    decodedPrefix -> "for label " + decodeValidUtf8(rawName) + "=" + quote(value))
                            : value);
        }
        if (hasEmptyComponent) {
            throw new RequestException(
                    RefusalReason.MALFORMED,
                    Reason.of("improper label string %s" + EMPTY_VALUE_ADVICE, quoteLabelPairs()));
        }
    }

    private String quoteLabelPairs() {
        return quote("/" + String.join("/", pairs));
    }

    /**
     * Decodes a label name from the path, or returns empty if the name is invalid or reserved. Unlike the Pushgateway,
     * also checks for the reserved prefix after unescaping.
     */
    private Optional<String> parseLabelName(String rawName) {
        return tryDecodeUtf8(rawName)
                .filter(text -> !text.startsWith(RESERVED_PREFIX))
                .map(nameRules::decodePathLabelName)
                .filter(name -> nameRules.isValidLabelName(name) && !name.startsWith(RESERVED_PREFIX));
    }

    /**
     * Decodes URL-safe base64. As in Go, any number of trailing {@code =} is allowed, and line breaks are ignored.
     *
     * @param errorContext describes the path component for the error message, given the successfully decoded prefix
     * @return the decoded bytes, one per character
     */
    private static String decodeBase64Component(String component, UnaryOperator<String> errorContext) {
        int end = CharMatcher.is('=').trimTrailingFrom(component).length();
        int validLength = 0;
        while (validLength < end && (BASE64_ALPHABET + "\r\n").indexOf(component.charAt(validLength)) >= 0) {
            validLength++;
        }
        String digits = component.substring(0, validLength).replace("\r", "").replace("\n", "");
        if (validLength < end || digits.length() % 4 == 1) {
            throw new RequestException(
                    RefusalReason.MALFORMED,
                    Reason.of(
                            "invalid base64 encoding %s: illegal base64 data at input byte %s%s",
                            errorContext.apply(decodeValidBase64(digits.substring(0, digits.length() / 4 * 4))),
                            Math.min(validLength, end - 1),
                            Reason.ofPublic(BASE64_ADVICE)));
        }
        return decodeValidBase64(digits);
    }

    private static String decodeValidBase64(String base64) {
        return new String(Base64.getUrlDecoder().decode(base64), StandardCharsets.ISO_8859_1);
    }

    /** Decodes a string whose bytes are already known to be valid UTF-8. */
    private static String decodeValidUtf8(String name) {
        return new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /**
     * Decodes a label value, and rejects invalid UTF-8. The Pushgateway stores invalid values, but no scraper can read
     * them.
     */
    private static String decodeLabelValue(String name, String bytes) {
        Optional<String> text = tryDecodeUtf8(bytes);
        if (text.isEmpty()) {
            throw new RequestException(
                    RefusalReason.MALFORMED,
                    Reason.of(
                            "invalid UTF-8 in value of label \"%s\": %s\nlabel values are UTF-8, percent-encoded or in base64",
                            name, quote(bytes)));
        }
        return text.get();
    }

    /** Decodes a string with one character per byte as UTF-8. Returns empty if the bytes are malformed. */
    private static Optional<String> tryDecodeUtf8(String bytes) {
        if (Utf8.encodedLength(bytes) == bytes.length()) {
            return Optional.of(bytes); // ASCII
        }
        boolean isValid = Utf8.isWellFormed(bytes.getBytes(StandardCharsets.ISO_8859_1));
        return isValid ? Optional.of(decodeValidUtf8(bytes)) : Optional.empty();
    }

    private static String quote(String bytes) {
        byte[] rawBytes = bytes.getBytes(StandardCharsets.ISO_8859_1);
        return GoQuote.quote(rawBytes, 0, rawBytes.length);
    }
}
