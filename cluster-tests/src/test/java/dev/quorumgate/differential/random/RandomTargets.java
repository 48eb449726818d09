package dev.quorumgate.differential.random;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/**
 * Generates HTTP request targets. Most address a few groups in various encodings, so that requests interact. The rest
 * are unusual or malformed.
 */
final class RandomTargets {
    private static final int LABELS_MAX = 3;
    private static final List<String> NAMES = List.of("instance", "x", "y", "x", "instance", "le", "quantile", "job");
    private static final List<String> UNUSUAL_NAMES = List.of(
            "1x",
            "x-y",
            "x:y",
            "__x",
            "__name__",
            "x@base64@base64",
            "@base64",
            "U__a_2e_b",
            "U__",
            "U______x",
            "U__a_zz_",
            "U__a_1f600_",
            "caf%C3%A9",
            "a%20b",
            "a.b",
            "%FF",
            "%00",
            "X",
            "_",
            "x%40base64",
            "é");
    private static final List<String> VALUES = List.of("1", "2", "i", "a", "");
    private static final List<String> UNUSUAL_VALUES = List.of(
            "a+b",
            "a%20b",
            "%2F",
            "a%2Fb",
            "%2Fa",
            "a%2F",
            "%3F",
            "%23",
            "a;b=c",
            "=",
            "==",
            "%",
            "%z",
            "%4",
            "%zz",
            "%FF",
            "%C3%BC",
            "%E2%98%83",
            "%F0%9F%98%80",
            "%ED%A0%80",
            "%C0%80",
            "%0A",
            "%0D",
            "%22",
            "%5C",
            "\\",
            "|",
            "\"",
            "<>",
            "{}",
            "^`",
            "%7F",
            "%01",
            "%25",
            "%252F",
            "ü",
            "a?b=c/d",
            "a:1",
            "a,b",
            "@base64",
            "*",
            "~",
            "%2E",
            "...",
            "x@base64",
            "metrics");
    private static final List<String> BAD_BASE64 =
            List.of("Y", "YQ=Q", "a+b_", "a%2Bb", "YR", "Y%0AQ", "YQ%3D%3D", "Y Q", "_-_-", "====", "A", "é", "YWJjZ");
    private static final List<String> OTHER_TARGETS = List.of(
            "/metrics",
            "/metrics",
            "/metrics?collect[]=pushed",
            "/metrics?collect[]=x",
            "/metrics/",
            "/metrics/job",
            "/metrics/job/",
            "/metrics/jobs/a",
            "/metrics/job@base64",
            "/metrics/job@base64/",
            "/-/healthy",
            "/-/ready",
            "/-/nope",
            "/api/v1/metrics",
            "/api/v1/metrics",
            "/api/v1/status",
            "/api/v1/nope",
            "/api/v1/admin/wipe",
            "/api/v1/admin/nope",
            "/nope",
            "/Metrics",
            "/METRICS/job/a",
            "/metrics/JOB/a",
            "/-/Healthy",
            "/-/healthy/",
            "/metrics%2Fjob/a",
            "/%6Detrics/job/a",
            "/metrics/job/..",
            "/metrics/job/.",
            "/./metrics/job/a",
            "/x/../metrics/job/a",
            "/metrics/./job/a",
            "/metrics/job/a/.",
            "/metrics/job/a/..",
            "/metrics/job/%2e%2e/a");

    private final SeededRandom random;

    RandomTargets(SeededRandom random) {
        this.random = random;
    }

    /** Returns a path that does not address a group, or is not in canonical form. */
    String nextNonGroupPath() {
        return random.pick(OTHER_TARGETS);
    }

    String nextGroupPath() {
        boolean unusual = random.oneIn(4);
        StringBuilder target = new StringBuilder("/metrics");
        appendJob(target, unusual);
        int labels = random.oneIn(3) ? 0 : random.nextInt(LABELS_MAX);
        for (int i = 0; i < labels; i++) {
            appendLabel(target, unusual && random.oneIn(2));
        }
        if (random.oneIn(16)) {
            target.append(random.pick("/", "/instance", "//", "/x/y/", "?a=b", "/instance/", "/x@base64/"));
        }
        return random.oneIn(25) ? mutatePath(target.toString()) : target.toString();
    }

    private void appendJob(StringBuilder target, boolean unusual) {
        if (random.oneIn(8)) {
            target.append("/job@base64/")
                    .append(unusual ? random.pick(BAD_BASE64) : encodeBase64(random.pick("a", "b", "a/b", "ü")));
        } else {
            target.append("/job/")
                    .append(unusual && random.oneIn(4) ? random.pick(UNUSUAL_VALUES) : random.pick("a", "b", "c"));
        }
    }

    private void appendLabel(StringBuilder target, boolean unusual) {
        String name = unusual && random.oneIn(2) ? random.pick(UNUSUAL_NAMES) : random.pick(NAMES);
        target.append('/').append(name);
        String value = random.pick(VALUES);
        if (value.isEmpty() || random.oneIn(6)) {
            target.append("@base64/")
                    .append(unusual && random.oneIn(2) ? random.pick(BAD_BASE64) : encodeBase64(value));
        } else {
            target.append('/').append(unusual ? random.pick(UNUSUAL_VALUES) : value);
        }
    }

    /**
     * Encodes a value as URL-safe base64, randomly with or without padding. An empty value becomes padding only, as
     * clients send it.
     */
    private String encodeBase64(String value) {
        String padded = Base64.getUrlEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8));
        return value.isEmpty() ? random.pick("=", "==") : random.oneIn(2) ? padded : padded.replace("=", "");
    }

    /** Inserts an extra slash or a dot segment, possibly percent-encoded, at a random position in the path. */
    private String mutatePath(String target) {
        int slash = target.indexOf('/', random.nextInt(target.length()));
        if (slash < 0) {
            return target + "/";
        }
        String inserted = random.pick("/", "//", "/.", "/..", "/%2e", "%2F", "/x/..");
        return target.substring(0, slash) + inserted + target.substring(slash);
    }
}
