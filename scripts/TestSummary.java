import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Prints the summary of scripts/test from directories of Surefire's reports, and exits with 1 if anything has failed. A
 * step that fails counts like a test, so that a failed run never ends with "0 failed".
 */
public final class TestSummary {
    private static final int FAILURES_IN_FULL = 10;
    private static final int LINES_MAX = 120;
    private static final int COLUMNS_MAX = 1000;
    private static final Pattern FOREIGN_FRAME = Pattern.compile("\\s+(at (?!dev\\.quorumgate)\\S+\\(.*|\\.{3} \\d+ more)");
    private static final Pattern SKIPPED_MODULE = Pattern.compile("\\[INFO] Quorumgate: (.*?) \\.+ SKIPPED");

    private record Failure(String title, List<String> cause) {}

    private final List<Failure> failures = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<String, Set<String>> skippedByReason = new TreeMap<>();
    private final Map<String, Double> secondsByClass = new TreeMap<>();
    private int passed;
    private int skipped;
    private boolean hasFailedTests;

    public static void main(String[] arguments) throws Exception {
        TestSummary summary = new TestSummary();
        long seconds = 0;
        Path times = null;
        Path failedBuild = null;
        for (var each = List.of(arguments).iterator(); each.hasNext(); ) {
            String argument = each.next();
            switch (argument) {
                case "--seconds" -> seconds = Long.parseLong(each.next());
                case "--times" -> times = Path.of(each.next());
                case "--note" -> summary.notes.add(each.next());
                case "--failure" -> summary.failures.add(new Failure(each.next(), List.of()));
                case "--failed-build" -> failedBuild = Path.of(each.next());
                case "--failed-checks" -> summary.addFailedMaven("the checks of the code", Path.of(each.next()));
                default -> summary.addReports(Path.of(argument));
            }
        }
        if (failedBuild != null) {
            summary.addFailedBuild(failedBuild);
        }
        summary.writeTimes(times);
        summary.print(seconds);
        System.exit(summary.failures.isEmpty() ? 0 : 1);
    }

    private void addReports(Path folder) throws Exception {
        if (!Files.isDirectory(folder)) {
            return;
        }
        var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        try (var reports = Files.newDirectoryStream(folder, "TEST-*.xml")) {
            for (Path report : reports) {
                try {
                    Element suite = parser.parse(report.toFile()).getDocumentElement();
                    secondsByClass.put(suite.getAttribute("name"), Double.valueOf(suite.getAttribute("time")));
                    NodeList tests = suite.getElementsByTagName("testcase");
                    for (int i = 0; i < tests.getLength(); i++) {
                        addTest((Element) tests.item(i));
                    }
                } catch (SAXException | IOException e) {
                    failures.add(new Failure(report + " cannot be read", List.of(e.toString())));
                }
            }
        }
    }

    private void addTest(Element test) {
        String className = test.getAttribute("classname").replaceAll(".*\\.", "");
        String method = test.getAttribute("name").replaceFirst("\\(.*?\\)", "");
        String name = method.isEmpty() ? className : className + "#" + method;
        Element failure = child(test, "failure") != null ? child(test, "failure") : child(test, "error");
        Element skip = child(test, "skipped");
        if (failure != null) {
            hasFailedTests = true;
            failures.add(new Failure(name, failure.getTextContent().lines().toList()));
        } else if (skip != null) {
            skipped++;
            skippedByReason.computeIfAbsent(reason(skip), reason -> new TreeSet<>()).add(name);
        } else {
            passed++;
        }
    }

    private static Element child(Element parent, String name) {
        return (Element) parent.getElementsByTagName(name).item(0);
    }

    /** A disabled test has a message. A failed assumption may have only a stack trace. */
    private static String reason(Element skip) {
        String text = skip.hasAttribute("message") ? skip.getAttribute("message") : skip.getTextContent();
        String reason = text.replaceFirst("(?s)\n\tat .*", "")
                .replaceFirst("^(\\S+Exception:\\s+)?(Assumption failed: )?(skipped: )?", "")
                .strip()
                .replace("\n", "; ");
        return reason.isEmpty() ? "no reason was given" : reason;
    }

    private void addFailedBuild(Path log) throws IOException {
        String output = read(log);
        // Failed tests explain a failed build, unless a JVM has also died and left no report.
        if (!hasFailedTests || output.contains("SurefireBooterForkException")) {
            addFailedMaven("the build", log);
        }
        SKIPPED_MODULE.matcher(output).results()
                .forEach(module -> notes.add("not run: the module '" + module.group(1) + "', because of the failure"));
    }

    private void addFailedMaven(String step, Path log) throws IOException {
        List<String> lines = read(log).lines().toList();
        // The compiler's warnings are errors here, but Maven prints them as warnings.
        List<String> errors = lines.stream()
                .filter(line -> line.matches("\\[ERROR] .*\\S.*|\\[WARNING] .*\\.java:.*"))
                .takeWhile(line -> !line.contains("To see the full stack trace"))
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .distinct()
                .toList();
        List<String> end = lines.subList(Math.max(0, lines.size() - 20), lines.size());
        failures.add(new Failure(step + " (" + log + ")", errors.isEmpty() ? end : errors));
    }

    /** Unlike Files.readString, this accepts the invalid UTF-8 that a test may print. */
    private static String read(Path log) throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    private void writeTimes(Path file) throws IOException {
        Files.write(file, secondsByClass.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .map(each -> "%5.0f s  %s".formatted(each.getValue(), each.getKey()))
                .toList());
    }

    private void print(long seconds) {
        for (int i = 0; i < failures.size(); i++) {
            print(failures.get(i), i < FAILURES_IN_FULL ? LINES_MAX : 3);
        }
        skippedByReason.forEach((reason, tests) -> {
            System.out.println("\nSKIPPED: " + reason);
            tests.forEach(test -> System.out.println("    " + test));
        });
        System.out.println();
        notes.forEach(System.out::println);
        System.out.println("elapsed: " + seconds / 60 + " min " + seconds % 60 + " s");
        System.out.println(passed + " passed, " + failures.size() + " failed, " + skipped + " skipped");
    }

    private static void print(Failure failure, int linesMax) {
        System.out.println("\nFAILED: " + failure.title());
        List<String> lines = failure.cause().stream()
                .filter(line -> !line.isBlank() && !FOREIGN_FRAME.matcher(line).matches())
                .map(line -> "    " + (line.length() > COLUMNS_MAX ? line.substring(0, COLUMNS_MAX) + " ..." : line))
                .toList();
        if (lines.size() <= linesMax) {
            lines.forEach(System.out::println);
            return;
        }
        // After a long value, the expectation and the place in the test come last.
        int tail = linesMax / 2;
        lines.subList(0, linesMax - tail).forEach(System.out::println);
        System.out.println("    ... " + (lines.size() - linesMax) + " more lines are in the log");
        lines.subList(lines.size() - tail, lines.size()).forEach(System.out::println);
    }
}
