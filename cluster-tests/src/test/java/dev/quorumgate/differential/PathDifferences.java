package dev.quorumgate.differential;

import static dev.quorumgate.differential.Aspect.BODY;
import static dev.quorumgate.differential.Aspect.SHOWN;
import static dev.quorumgate.differential.Aspect.STATUS;

import dev.quorumgate.differential.wire.Request;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The known differences from the Pushgateway in URL path parsing. */
final class PathDifferences {
    static final List<KnownDifference> TABLE = List.of(
            new KnownDifference(
                    "double slashes",
                    "Double slashes",
                    "after a redirect, clients send no body, another method, or nothing",
                    Set.of(STATUS, SHOWN),
                    step -> step.decodedPath().contains("//")
                            && step.pushgateway().isRedirect()
                            && (!step.quorumgate().isRedirect()
                                    || !step.request().writes()),
                    Mode.DEFAULT,
                    List.of(Request.put("//metrics/job/a", "m 1\n"))),
            new KnownDifference(
                    "an encoded slash",
                    "An encoded slash in a path",
                    "an encoded slash is meant as part of the value",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.rawPath().toLowerCase(Locale.ROOT).contains("%2f"),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/a%2Fx%2F1", "m 1\n"))),
            new KnownDifference(
                    "a slash after the last value",
                    "A trailing slash",
                    "it has no meaning",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.rawPath().endsWith("/")
                            && step.pushgateway().text().startsWith("odd number of components in label string")
                            && !step.quorumgateRefuses(400, "odd number of components"),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/a/x/1/", "m 1\n"))),
            new KnownDifference(
                    "an empty value in a DELETE",
                    "An empty label value in a DELETE",
                    "scripts build such paths from series that do not have the label",
                    Set.of(SHOWN),
                    step -> step.request().method().equals("DELETE")
                            && step.pushgatewayAccepts()
                            && step.quorumgateAccepts()
                            && step.decodedPath().matches("(?s).*(/|/=+)($|/.*)"),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/a", "m 1\n"), Request.of("DELETE", "/metrics/job/a/instance/"))),
            new KnownDifference(
                    "an empty component in a path",
                    "An empty label value in the middle of a path",
                    "the redirect leads to a group with other labels",
                    Set.of(STATUS, SHOWN),
                    step -> step.decodedPath().contains("//")
                            && step.pushgateway().isRedirect()
                            && step.quorumgateRefuses(400, "an empty label value is written NAME@base64/="),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/a/x//y/1", "m 1\n"))),
            new KnownDifference(
                    "dot segments in a path",
                    "`.` and `..` in a path",
                    "the redirect leads to a group with other labels",
                    Set.of(STATUS),
                    step -> hasSteps(step.rawPath())
                            && step.pushgateway().isRedirect()
                            && (step.quorumgateRefuses(400, "is not allowed; write it as %2E")
                                    || step.quorumgateRefuses(400, "must not lead out of it")),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/a/x/..", "m 1\n"))),
            new KnownDifference(
                    "encoded dot segments in a path",
                    "`.` and `..` in a path",
                    "a label may have any value, also ..",
                    Set.of(STATUS, SHOWN),
                    step -> !hasSteps(step.rawPath())
                            && hasSteps(step.decodedPath())
                            && step.pushgateway().isRedirect()
                            && !step.quorumgate().isRedirect(),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/%2E%2E", "m 1\n"))),
            new KnownDifference(
                    "an extra slash, or upper-case letters",
                    "A trailing slash",
                    "requests that write are never redirected",
                    Set.of(STATUS),
                    step -> step.pushgateway().isRedirect()
                            && !step.rawPath().contains("//")
                            && !hasSteps(step.decodedPath())
                            && step.pushgateway()
                                    .header("Location")
                                    .split("\\?", 2)[0]
                                    .equalsIgnoreCase(step.decodedPath().replaceAll("(.)/+$", "$1"))
                            && step.quorumgateRefuses(404, "404 page not found"),
                    Mode.DEFAULT,
                    List.of(Request.put("/Metrics/job/a", "m 1\n"))),
            new KnownDifference(
                    "no job in a path",
                    "A trailing slash",
                    "the error names what is missing",
                    Set.of(STATUS),
                    step -> step.decodedPath().matches("/metrics/job(@base64)?/")
                            && (step.pushgateway().isRedirect()
                                    || step.pushgateway().status() == 404)
                            && (step.quorumgateRefuses(400, "job name is required")
                                    || !step.request().writes()),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/", "m 1\n"))),
            new KnownDifference(
                    "invalid UTF-8 in a path",
                    "Invalid UTF-8 in a grouping label",
                    "the Pushgateway stores a group that makes every later scrape and push fail",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> !isUtf8(step.decodedPath()) && step.quorumgateRefuses(400, "invalid UTF-8 in "),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/%FF", "m 1\n"))),
            new KnownDifference(
                    "invalid UTF-8 in base64 in a path",
                    "Invalid UTF-8 in a grouping label",
                    "the Pushgateway stores a group that makes every later scrape and push fail",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.decodedPath().contains("@base64/")
                            && step.quorumgateRefuses(400, "invalid UTF-8 in value of label"),
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job@base64/_w", "m 1\n"))),
            new KnownDifference(
                    "a reserved name after U__",
                    "A UTF-8 name that begins with `__` after unescaping",
                    "the Pushgateway stores a group that makes every later scrape and push fail",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.mode().utf8Names()
                            && step.rawPath().contains("/U______x")
                            && step.quorumgateRefuses(400, "improper label name \"U______x\""),
                    Mode.UTF8_NAMES,
                    List.of(Request.put("/metrics/job/a/U______x/1", "m 1\n"))),
            new KnownDifference(
                    "a colon in a label name",
                    "A label name with a colon",
                    "scrapers cannot read it without quotes",
                    Set.of(SHOWN, BODY),
                    step -> step.mode().utf8Names()
                            && step.pushgatewayShown().toString().contains("x:y=")
                            && step.quorumgateShown().toString().contains("\"x:y\"="),
                    Mode.UTF8_NAMES,
                    List.of(Request.put("/metrics/job/a/x:y/1", "m 1\n"))),
            new KnownDifference(
                    "NUL in a path",
                    "`%00` in a path",
                    "the web server refuses it",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.rawPath().contains("%00") && step.quorumgate().status() == 400,
                    Mode.DEFAULT,
                    List.of(Request.put("/metrics/job/%00", "m 1\n"))));

    private PathDifferences() {}

    private static boolean hasSteps(String path) {
        return Arrays.stream(path.split("/", -1)).anyMatch(each -> each.equals(".") || each.equals(".."));
    }

    private static boolean isUtf8(String bytes) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1)));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }
}
