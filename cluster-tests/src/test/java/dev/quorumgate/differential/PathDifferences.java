package dev.quorumgate.differential;

import static dev.quorumgate.differential.ComparedAspect.BODY;
import static dev.quorumgate.differential.ComparedAspect.SHOWN;
import static dev.quorumgate.differential.ComparedAspect.STATUS;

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
                                    || !step.request().isWrite()),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("//metrics/job/a", "m 1\n"))),
            new KnownDifference(
                    "an encoded slash",
                    "An encoded slash in a path",
                    "an encoded slash is meant as part of the value",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.rawPath().toLowerCase(Locale.ROOT).contains("%2f"),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/a%2Fx%2F1", "m 1\n"))),
            new KnownDifference(
                    "a slash after the last value",
                    "A trailing slash",
                    "it has no meaning",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.rawPath().endsWith("/")
                            && step.pushgateway().text().startsWith("odd number of components in label string")
                            && !step.quorumgateRejects(400, "odd number of components"),
                    GatewayMode.DEFAULT,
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
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/a", "m 1\n"), Request.of("DELETE", "/metrics/job/a/instance/"))),
            new KnownDifference(
                    "an empty component in a path",
                    "An empty label value in the middle of a path",
                    "the redirect leads to a group with other labels",
                    Set.of(STATUS, SHOWN),
                    step -> step.decodedPath().contains("//")
                            && step.pushgateway().isRedirect()
                            && step.quorumgateRejects(400, "an empty label value is written NAME@base64/="),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/a/x//y/1", "m 1\n"))),
            new KnownDifference(
                    "dot segments in a path",
                    "`.` and `..` in a path",
                    "the redirect leads to a group with other labels",
                    Set.of(STATUS),
                    step -> hasDotSegments(step.rawPath())
                            && step.pushgateway().isRedirect()
                            && (step.quorumgateRejects(400, "is not allowed; write it as %2E")
                                    || step.quorumgateRejects(400, "must not lead out of it")),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/a/x/..", "m 1\n"))),
            new KnownDifference(
                    "encoded dot segments in a path",
                    "`.` and `..` in a path",
                    "a label may have any value, also ..",
                    Set.of(STATUS, SHOWN),
                    step -> !hasDotSegments(step.rawPath())
                            && hasDotSegments(step.decodedPath())
                            && step.pushgateway().isRedirect()
                            && !step.quorumgate().isRedirect(),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/%2E%2E", "m 1\n"))),
            new KnownDifference(
                    "an extra slash, or upper-case letters",
                    "A trailing slash",
                    "requests that write are never redirected",
                    Set.of(STATUS),
                    step -> step.pushgateway().isRedirect()
                            && !step.rawPath().contains("//")
                            && !hasDotSegments(step.decodedPath())
                            && step.pushgateway()
                                    .header("Location")
                                    .split("\\?", 2)[0]
                                    .equalsIgnoreCase(step.decodedPath().replaceAll("(.)/+$", "$1"))
                            && step.quorumgateRejects(404, "404 page not found"),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/Metrics/job/a", "m 1\n"))),
            new KnownDifference(
                    "no job in a path",
                    "A trailing slash",
                    "the error names what is missing",
                    Set.of(STATUS),
                    step -> step.decodedPath().matches("/metrics/job(@base64)?/")
                            && (step.pushgateway().isRedirect()
                                    || step.pushgateway().status() == 404)
                            && (step.quorumgateRejects(400, "job name is required")
                                    || !step.request().isWrite()),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/", "m 1\n"))),
            new KnownDifference(
                    "invalid UTF-8 in a path",
                    "Invalid UTF-8 in a grouping label",
                    "the Pushgateway stores a group that makes every later scrape and push fail",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> !isUtf8(step.decodedPath()) && step.quorumgateRejects(400, "invalid UTF-8 in "),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/%FF", "m 1\n"))),
            new KnownDifference(
                    "invalid UTF-8 in base64 in a path",
                    "Invalid UTF-8 in a grouping label",
                    "the Pushgateway stores a group that makes every later scrape and push fail",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.decodedPath().contains("@base64/")
                            && step.quorumgateRejects(400, "invalid UTF-8 in value of label"),
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job@base64/_w", "m 1\n"))),
            new KnownDifference(
                    "a reserved name after U__",
                    "A UTF-8 name that begins with `__` after unescaping",
                    "the Pushgateway stores a group that makes every later scrape and push fail",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.mode().allowsUtf8Names()
                            && step.rawPath().contains("/U______x")
                            && step.quorumgateRejects(400, "improper label name \"U______x\""),
                    GatewayMode.UTF8_NAMES,
                    List.of(Request.put("/metrics/job/a/U______x/1", "m 1\n"))),
            new KnownDifference(
                    "a colon in a label name",
                    "A label name with a colon",
                    "scrapers cannot read it without quotes",
                    Set.of(SHOWN, BODY),
                    step -> step.mode().allowsUtf8Names()
                            && step.pushgatewayScrape().toString().contains("x:y=")
                            && step.quorumgateScrape().toString().contains("\"x:y\"="),
                    GatewayMode.UTF8_NAMES,
                    List.of(Request.put("/metrics/job/a/x:y/1", "m 1\n"))),
            new KnownDifference(
                    "NUL in a path",
                    "`%00` in a path",
                    "the web server refuses it",
                    Set.of(STATUS, BODY, SHOWN),
                    step -> step.rawPath().contains("%00") && step.quorumgate().status() == 400,
                    GatewayMode.DEFAULT,
                    List.of(Request.put("/metrics/job/%00", "m 1\n"))));

    private PathDifferences() {}

    private static boolean hasDotSegments(String path) {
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
