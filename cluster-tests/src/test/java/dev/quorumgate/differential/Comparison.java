package dev.quorumgate.differential;

import dev.quorumgate.differential.wire.Reply;
import java.util.ArrayList;
import java.util.List;

/** Finds all differences between Quorumgate and the Pushgateway after a request, including the known differences. */
final class Comparison {
    private Comparison() {}

    static List<Difference> of(Step step) {
        List<Difference> found = new ArrayList<>();
        Reply quorumgate = step.quorumgate();
        Reply pushgateway = step.pushgateway();
        if (quorumgate.status() == pushgateway.status()) {
            compareReplies(step, found);
        } else {
            found.add(Difference.of(Aspect.STATUS, quorumgate, pushgateway));
        }
        if (!step.quorumgateShown().helps().equals(step.pushgatewayShown().helps())
                && step.quorumgateShown()
                        .families()
                        .keySet()
                        .equals(step.pushgatewayShown().families().keySet())) {
            found.add(new Difference(
                    Aspect.HELP, Exposition.difference(step.quorumgateShown(), step.pushgatewayShown())));
        }
        Exposition quorumgateShown = step.quorumgateShown().withoutHelp();
        Exposition pushgatewayShown = step.pushgatewayShown().withoutHelp();
        if (!quorumgateShown.equals(pushgatewayShown)) {
            found.add(new Difference(Aspect.SHOWN, Exposition.difference(quorumgateShown, pushgatewayShown)));
        }
        return found;
    }

    private static void compareReplies(Step step, List<Difference> found) {
        compareHeader("Content-Type", Aspect.CONTENT_TYPE, step, found);
        compareHeader("Content-Encoding", Aspect.CONTENT_ENCODING, step, found);
        compareHeader("Allow", Aspect.ALLOW, step, found);
        compareHeader("Location", Aspect.LOCATION, step, found);
        // Redirect bodies are not compared, because clients ignore them.
        String body = step.pushgateway().isRedirect() ? "" : Bodies.difference(step);
        if (!body.isEmpty()) {
            found.add(new Difference(Aspect.BODY, body));
        }
    }

    private static void compareHeader(String name, Aspect aspect, Step step, List<Difference> found) {
        // A redirect has a different body, or none.
        boolean compared = aspect != Aspect.CONTENT_TYPE || !step.pushgateway().isRedirect();
        String quorumgate = step.quorumgate().header(name);
        String pushgateway = step.pushgateway().header(name);
        if (compared && !quorumgate.equals(pushgateway)) {
            found.add(Difference.of(aspect, name + ": " + quorumgate, name + ": " + pushgateway));
        }
    }
}
