package dev.quorumgate.http.webconfig;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.yaml.SourcePosition;
import dev.quorumgate.common.yaml.YamlFile;
import dev.quorumgate.common.yaml.YamlMapping;
import dev.quorumgate.common.yaml.YamlValueFormatter;
import dev.quorumgate.config.AddressRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the {@code --web.config.file}, which has the same format as in the Pushgateway and the Prometheus exporters.
 */
record WebConfigReader(ValidationErrors<SourcePosition> errors) {
    /** The response headers that the file may set, with their allowed values. An empty list allows any value. */
    private static final SortedMap<String, List<String>> HEADERS = new TreeMap<>(Map.of(
            "Strict-Transport-Security", List.of(),
            "X-Content-Type-Options", List.of("nosniff"),
            "X-Frame-Options", List.of("deny", "sameorigin"),
            "X-XSS-Protection", List.of(),
            "Content-Security-Policy", List.of()));

    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t\\x20-\\x7E]*");

    /**
     * Matches a bcrypt hash. Tolerates a trailing percent sign, which zsh prints after output without a final newline
     * and users copy by accident.
     */
    private static final Pattern BCRYPT = Pattern.compile("(\\$2[aby]\\$(\\d\\d)\\$[./A-Za-z0-9]{53})%?\\s*");

    private static final int BCRYPT_COST_MIN = 4;
    /**
     * The maximum bcrypt cost, at which one password check takes about three seconds. Each increment doubles the time.
     */
    private static final int BCRYPT_COST_MAX = 16;

    /** The most hashes of one user. A wrong password is checked against all of them. */
    private static final int HASHES_MAX = 3;

    private static final String AUTH_PROXIES = "auth_proxy_addresses";
    private static final int BURST_MAX = 1_000_000;

    /**
     * Parses a web configuration. The result is valid only if no validation error was recorded.
     *
     * @param file the source of the text; relative paths are resolved against its directory
     */
    static WebConfig read(String text, Path file, ValidationErrors<SourcePosition> errors) {
        return YamlFile.parseRoot(text, file, "basic_auth_users", errors)
                .map(root -> new WebConfigReader(errors).readConfig(root))
                .orElse(WebConfig.NONE);
    }

    private WebConfig readConfig(YamlMapping root) {
        Optional<WebConfig.Tls> tls =
                root.readMapping("tls_server_config").flatMap(section -> new TlsReader(section, errors).read());
        Optional<YamlMapping> http = root.readMapping("http_server_config");
        boolean http2 = http.map(section -> section.readBoolean("http2", true)).orElse(true);
        SortedMap<String, String> headers = http.map(this::readHeaders).orElseGet(TreeMap::new);
        Optional<WebConfig.RateLimit> rateLimit = root.readMapping("rate_limit").flatMap(this::readRateLimit);
        Map<String, List<Secret>> passwords = root.readMapping("basic_auth_users")
                .map(this::readPasswordHashes)
                .orElse(Map.of());
        if (root.lacksValue("basic_auth_users")) {
            root.reject("basic_auth_users", "expected at least one user; to run without basic auth, remove the key");
        }
        List<AddressRange> authProxies = root.readScalarList(AUTH_PROXIES).stream()
                .flatMap(
                        text -> text
                                .parse(
                                        AddressRange::parse,
                                        "an IP address or a network, such as 10.0.0.5 or 10.1.0.0/16")
                                .stream())
                .toList();
        if (root.lacksValue(AUTH_PROXIES)) {
            root.reject(AUTH_PROXIES, "expected at least one address; to run without a proxy, remove the key");
        }
        http.ifPresent(YamlMapping::rejectUnknownKeys);
        root.rejectUnknownKeys();
        return new WebConfig(tls, http2, headers, rateLimit, passwords, authProxies, errors.warnings(), false);
    }

    private SortedMap<String, String> readHeaders(YamlMapping http) {
        SortedMap<String, String> headers = new TreeMap<>();
        Optional<YamlMapping> section = http.readMapping("headers");
        section.map(YamlMapping::readScalarMap).orElse(Map.of()).forEach((name, text) -> {
            List<String> allowed = HEADERS.get(name);
            if (allowed == null) {
                errors.add(
                        section.get().positionOf(name),
                        "the header " + YamlValueFormatter.quoteOrRedact(name) + " cannot be set here; "
                                + unsupportedHeaderHint(name));
            } else if (!HEADER_VALUE.matcher(text.value()).matches()) {
                text.reject("expected one line of ASCII characters");
            } else if (!allowed.isEmpty() && !text.value().isEmpty() && !allowed.contains(text.value())) {
                text.reject("expected " + String.join(" or ", allowed) + ", got "
                        + YamlValueFormatter.quoteOrRedact(text.value()));
            } else if (!text.value().isEmpty()) {
                headers.put(name, text.value());
            }
        });
        return headers;
    }

    private static String unsupportedHeaderHint(String header) {
        return header.toLowerCase(Locale.ROOT).startsWith("access-control-")
                ? "to let web pages of other origins push, start the node with --web.cors.origin"
                : YamlValueFormatter.suggestSpelling(header, HEADERS.keySet()) + " Allowed headers are "
                        + HEADERS.keySet();
    }

    private Optional<WebConfig.RateLimit> readRateLimit(YamlMapping section) {
        Optional<Duration> interval = section.readScalar("interval")
                .flatMap(text -> text.parse(Quantities::parseDuration, "a duration with a unit, such as 100ms or 1s"))
                .filter(duration -> !duration.isZero());
        Optional<YamlMapping.Scalar> burst = section.readScalar("burst");
        // An invalid burst counts as 1, to avoid follow-on errors.
        int burstSize = burst.flatMap(
                        text -> text.parse(WebConfigReader::parseBurst, "a number from 0 to " + BURST_MAX))
                .orElse(burst.isEmpty() ? 0 : 1);
        section.rejectUnknownKeys();
        if (interval.isPresent() && burstSize == 0) {
            errors.add(
                    burst.map(YamlMapping.Scalar::position).orElse(section.position()),
                    "burst: expected at least 1; otherwise every request would be rejected");
        }
        return interval.map(each -> new WebConfig.RateLimit(each, burstSize));
    }

    private static Optional<Integer> parseBurst(String text) {
        return Optional.of(text)
                .filter(digits -> digits.matches("\\d{1,7}"))
                .map(Integer::valueOf)
                .filter(burst -> burst <= BURST_MAX);
    }

    private Map<String, List<Secret>> readPasswordHashes(YamlMapping users) {
        Map<String, List<Secret>> passwords = new HashMap<>();
        users.readScalarListMap().forEach((name, hashes) -> {
            if (name.isEmpty() || name.contains(":")) {
                errors.add(users.positionOf(name), "a username must not be empty or contain a colon");
            } else if (hashes.size() > HASHES_MAX) {
                errors.add(users.positionOf(name), "a user can have at most " + HASHES_MAX + " hashes");
            } else {
                passwords.put(
                        name,
                        hashes.stream().flatMap(hash -> readHash(hash).stream()).toList());
            }
        });
        return passwords;
    }

    private Optional<Secret> readHash(YamlMapping.Scalar hash) {
        if (SaltedSha256.isValidHash(hash.value())) {
            return Optional.of(new Secret(hash.value()));
        }
        Matcher matcher = BCRYPT.matcher(hash.value());
        int cost = matcher.matches() ? Integer.parseInt(matcher.group(2)) : 0;
        if (cost < BCRYPT_COST_MIN) {
            errors.add(
                    hash.position(),
                    "the value is not a bcrypt hash ($2y$…, $2a$… or $2b$…); 'htpasswd -nBC 10 \"\"' generates one");
        } else if (cost > BCRYPT_COST_MAX) {
            errors.add(
                    hash.position(),
                    "a bcrypt hash of cost " + cost + " takes too long to check; use a cost of at most "
                            + BCRYPT_COST_MAX);
        } else {
            return Optional.of(new Secret(matcher.group(1)));
        }
        return Optional.empty();
    }
}
