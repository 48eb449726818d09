package dev.quorumgate.clustertests.promises;

import java.util.regex.Pattern;

/**
 * Classifies ping URLs by the run result that a human reader would infer. Deliberately independent of the node's
 * parser.
 */
final class PingUrlClassifier {
    private static final String RESULT = "(status|state|result|s|status_code)";
    private static final String EXIT = "(exit_code|rc)";
    private static final String FAILED = "(fail|failed|down|error|timeout|KILL)";
    private static final String STARTED = "(start|running)";
    private static final String CODE = "-?[1-9][0-9]*";
    private static final String SMALL_CODE = "-?([1-9][0-9]?|137|255)";
    private static final String END_OF_PATH = "/?(\\?|$)";
    private static final String END_OF_VALUE = "(&|$)";

    private static final Pattern FAILURE_OR_START = Pattern.compile(
            String.join(
                    "|",
                    "/(fail|failed)" + END_OF_PATH,
                    "/(" + RESULT + "|" + EXIT + "|fail)/" + FAILED + END_OF_PATH,
                    "/(" + EXIT + "|fail)/" + CODE + END_OF_PATH,
                    "[?&](status|status_code|s)=" + SMALL_CODE + END_OF_VALUE,
                    "[?&](" + RESULT + "|" + EXIT + ")=(" + FAILED + "|" + STARTED + ")" + END_OF_VALUE,
                    "[?&]" + EXIT + "=" + CODE + END_OF_VALUE,
                    "=[^&]*/(fail|start)" + END_OF_VALUE),
            Pattern.CASE_INSENSITIVE);
    private static final Pattern AMBIGUOUS =
            Pattern.compile("[?&](" + RESULT + "=" + CODE + "|(" + RESULT + "|" + EXIT + ")=log)" + END_OF_VALUE);

    private PingUrlClassifier() {}

    static boolean indicatesFailureOrStart(String target) {
        return FAILURE_OR_START.matcher(target).find() || hasExitCodeAfterHost(target);
    }

    static boolean hasExitCodeAfterHost(String target) {
        return target.matches(".*[?&]host=[a-z]\\w*/" + CODE);
    }

    static boolean hasAmbiguousResult(String target) {
        return AMBIGUOUS.matcher(target).find();
    }
}
