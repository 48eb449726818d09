package dev.quorumgate.clustertests.promises;

import com.google.protobuf.ByteString;
import dev.quorumgate.differential.random.Chance;
import dev.quorumgate.differential.wire.Request;
import java.util.ArrayList;
import java.util.List;

/** Generates random pings, including pings whose labels and query parameters resemble a run result. */
final class RandomPings {
    private static final List<String> LABELS = words("instance type action state status result start fail log db1 rc");
    private static final List<String> PARAMETERS =
            words("status state result s status_code exit_code rc msg rid create grace host");
    private static final List<String> VALUES = words(
            "web1 CA a%20b 0 1 17 200 255 1500 20261230 -1 log start running fail failed FAILED down error timeout KILL ok true");
    private static final List<String> SUFFIXES = words("/ /0 /0 /1 /255 /-1 /3221225477 /start /fail /log /fail/");
    private static final List<String> USUAL_PARAMETERS = words(
            "create=1 create=1/fail create=1/start create=1/0 create=1/down rid=812/2"
                    + " rid=5f1c0de2-7a3b-4c1d-9e8f-0a1b2c3d4e5f status=up&msg=OK&ping= path=/var/log grace=10m"
                    + " schedule=0+3+*+*+*&timezone=Europe/Berlin schedule=*/5+*+*+*+* schedule=nightly expected_every=1h");

    private final Chance chance;

    RandomPings(Chance chance) {
        this.chance = chance;
    }

    /**
     * Returns ping URL suffixes that combine every label or parameter name with every value, so that coverage does not
     * depend on the seed.
     */
    static List<String> allPairs() {
        List<String> pairs = new ArrayList<>();
        for (String value : VALUES) {
            LABELS.forEach(name -> pairs.add("/" + name + "/" + value));
            PARAMETERS.forEach(name -> pairs.addAll(List.of("?" + name + "=" + value, "/0?" + name + "=" + value)));
        }
        PARAMETERS.forEach(name -> pairs.add("?" + name + "="));
        USUAL_PARAMETERS.forEach(parameter -> pairs.add("?" + parameter));
        words("web1/0 web1/3 10.0.0.7/24 eu/web1").forEach(host -> pairs.add("?host=" + host));
        return pairs;
    }

    /** Returns a ping with a random mix of labels, path suffix and query parameters. */
    Action mixed(String job) {
        StringBuilder rest = new StringBuilder(chance.of("", "", "/zone/eu", "/path@base64/L3Zhci9sb2c", "/path/%2Fa"));
        if (chance.oneIn(2)) {
            rest.append('/').append(chance.of(LABELS)).append('/').append(chance.of(VALUES));
        }
        rest.append(chance.oneIn(3) ? "" : chance.of(SUFFIXES));
        int parameters = chance.below(3);
        for (int i = 0; i < parameters; i++) {
            rest.append(i == 0 ? '?' : '&')
                    .append(
                            chance.oneIn(3)
                                    ? chance.of(USUAL_PARAMETERS)
                                    : chance.of(PARAMETERS) + "=" + chance.of(VALUES));
        }
        return ping(job + rest);
    }

    /** Returns a random ping that uses only the documented URL syntax. */
    Action plain(String job) {
        return ping(job + chance.of(SUFFIXES) + chance.of("", "?rid=a", "?rid=b"));
    }

    private Action ping(String path) {
        Request request = Request.of(
                chance.of("GET", "HEAD", "POST", "PUT"),
                "/ping/job/" + path,
                "User-Agent: " + chance.of("curl/8.5.0", "Wget/1.21"));
        return new Action.Http(
                Kind.PING,
                request.pushes()
                        ? request.withBody(
                                ByteString.copyFromUtf8(chance.of("", "3 rows\n", "status=down", "é".repeat(3000))))
                        : request);
    }

    private static List<String> words(String text) {
        return List.of(text.split(" ", -1));
    }
}
