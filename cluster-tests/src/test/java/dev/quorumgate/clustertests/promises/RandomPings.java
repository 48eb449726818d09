package dev.quorumgate.clustertests.promises;

import com.google.protobuf.ByteString;
import dev.quorumgate.differential.random.SeededRandom;
import dev.quorumgate.differential.wire.Request;
import java.util.ArrayList;
import java.util.List;

/** Generates random pings, including pings whose labels and query parameters resemble a run result. */
final class RandomPings {
    private static final List<String> LABELS =
            splitWords("instance type action state status result start fail log db1 rc");
    private static final List<String> PARAMETERS =
            splitWords("status state result s status_code exit_code rc msg rid create grace host");
    private static final List<String> VALUES = splitWords(
            "web1 CA a%20b 0 1 17 200 255 1500 20261230 -1 log start running fail failed FAILED down error timeout KILL ok true");
    private static final List<String> SUFFIXES = splitWords("/ /0 /0 /1 /255 /-1 /3221225477 /start /fail /log /fail/");
    private static final List<String> TYPICAL_PARAMETERS = splitWords(
            "create=1 create=1/fail create=1/start create=1/0 create=1/down rid=812/2"
                    + " rid=5f1c0de2-7a3b-4c1d-9e8f-0a1b2c3d4e5f status=up&msg=OK&ping= path=/var/log grace=10m"
                    + " schedule=0+3+*+*+*&timezone=Europe/Berlin schedule=*/5+*+*+*+* schedule=nightly expected_every=1h");

    private final SeededRandom random;

    RandomPings(SeededRandom random) {
        this.random = random;
    }

    /**
     * Returns ping URL suffixes that combine every label or parameter name with every value, so that coverage does not
     * depend on the seed.
     */
    static List<String> allNameValueSuffixes() {
        List<String> pairs = new ArrayList<>();
        for (String value : VALUES) {
            LABELS.forEach(name -> pairs.add("/" + name + "/" + value));
            PARAMETERS.forEach(name -> pairs.addAll(List.of("?" + name + "=" + value, "/0?" + name + "=" + value)));
        }
        PARAMETERS.forEach(name -> pairs.add("?" + name + "="));
        TYPICAL_PARAMETERS.forEach(parameter -> pairs.add("?" + parameter));
        splitWords("web1/0 web1/3 10.0.0.7/24 eu/web1").forEach(host -> pairs.add("?host=" + host));
        return pairs;
    }

    /** Returns a ping with a random mix of labels, path suffix and query parameters. */
    Action arbitraryPing(String job) {
        StringBuilder urlSuffix =
                new StringBuilder(random.pick("", "", "/zone/eu", "/path@base64/L3Zhci9sb2c", "/path/%2Fa"));
        if (random.oneIn(2)) {
            urlSuffix.append('/').append(random.pick(LABELS)).append('/').append(random.pick(VALUES));
        }
        urlSuffix.append(random.oneIn(3) ? "" : random.pick(SUFFIXES));
        int parameters = random.nextInt(3);
        for (int i = 0; i < parameters; i++) {
            urlSuffix
                    .append(i == 0 ? '?' : '&')
                    .append(
                            random.oneIn(3)
                                    ? random.pick(TYPICAL_PARAMETERS)
                                    : random.pick(PARAMETERS) + "=" + random.pick(VALUES));
        }
        return buildPing(job + urlSuffix);
    }

    /** Returns a random ping that uses only the documented URL syntax. */
    Action documentedPing(String job) {
        return buildPing(job + random.pick(SUFFIXES) + random.pick("", "?rid=a", "?rid=b"));
    }

    private Action buildPing(String path) {
        Request request = Request.of(
                random.pick("GET", "HEAD", "POST", "PUT"),
                "/ping/job/" + path,
                "User-Agent: " + random.pick("curl/8.5.0", "Wget/1.21"));
        return new Action.Http(
                ActionKind.PING,
                request.isPush()
                        ? request.withBody(
                                ByteString.copyFromUtf8(random.pick("", "3 rows\n", "status=down", "é".repeat(3000))))
                        : request);
    }

    private static List<String> splitWords(String text) {
        return List.of(text.split(" ", -1));
    }
}
