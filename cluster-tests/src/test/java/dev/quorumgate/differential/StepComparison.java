package dev.quorumgate.differential;

import dev.quorumgate.differential.wire.Reply;
import java.util.ArrayList;
import java.util.List;

/** Finds all differences between Quorumgate and the Pushgateway after a request, including the known differences. */
final class StepComparison {
    private StepComparison() {}

    static List<Difference> findDifferences(SequenceStep step) {
        List<Difference> differences = new ArrayList<>();
        Reply quorumgate = step.quorumgate();
        Reply pushgateway = step.pushgateway();
        if (quorumgate.status() == pushgateway.status()) {
            compareReplies(step, differences);
        } else {
            differences.add(Difference.of(ComparedAspect.STATUS, quorumgate, pushgateway));
        }
        if (!step.quorumgateScrape().helpLines().equals(step.pushgatewayScrape().helpLines())
                && step.quorumgateScrape()
                        .families()
                        .keySet()
                        .equals(step.pushgatewayScrape().families().keySet())) {
            differences.add(new Difference(
                    ComparedAspect.HELP,
                    Exposition.describeDifference(step.quorumgateScrape(), step.pushgatewayScrape())));
        }
        Exposition quorumgateScrape = step.quorumgateScrape().withoutHelp();
        Exposition pushgatewayScrape = step.pushgatewayScrape().withoutHelp();
        if (!quorumgateScrape.equals(pushgatewayScrape)) {
            differences.add(new Difference(
                    ComparedAspect.SHOWN, Exposition.describeDifference(quorumgateScrape, pushgatewayScrape)));
        }
        return differences;
    }

    private static void compareReplies(SequenceStep step, List<Difference> differences) {
        compareHeader("Content-Type", ComparedAspect.CONTENT_TYPE, step, differences);
        compareHeader("Content-Encoding", ComparedAspect.CONTENT_ENCODING, step, differences);
        compareHeader("Allow", ComparedAspect.ALLOW, step, differences);
        compareHeader("Location", ComparedAspect.LOCATION, step, differences);
        // Redirect bodies are not compared, because clients ignore them.
        String body = step.pushgateway().isRedirect() ? "" : BodyComparison.describeDifference(step);
        if (!body.isEmpty()) {
            differences.add(new Difference(ComparedAspect.BODY, body));
        }
    }

    private static void compareHeader(
            String name, ComparedAspect aspect, SequenceStep step, List<Difference> differences) {
        // A redirect has a different body, or none.
        boolean shouldCompare =
                aspect != ComparedAspect.CONTENT_TYPE || !step.pushgateway().isRedirect();
        String quorumgate = step.quorumgate().header(name);
        String pushgateway = step.pushgateway().header(name);
        if (shouldCompare && !quorumgate.equals(pushgateway)) {
            differences.add(Difference.of(aspect, name + ": " + quorumgate, name + ": " + pushgateway));
        }
    }
}
