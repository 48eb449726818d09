package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.MalformedPushException;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.parse.PushBody;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An in-memory gateway for tests that accepts push bodies and renders scrapes, without network or disk. */
final class TestGateway {
    static final String DELIMITED =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";
    static final String OPENMETRICS = "application/openmetrics-text;version=1.0.0";
    static final String TEXT = "text/plain;version=0.0.4";

    private final ScrapeCache cache = new ScrapeCache(Long.MAX_VALUE);
    private StateView view = StateView.EMPTY;

    /** Replaces the group as a PUT does, allowing UTF-8 names. Fails the test if the push is rejected. */
    TestGateway push(GroupingKey key, String contentType, byte[] body) throws IOException {
        try {
            PushBody pushBody = PushBody.of(body);
            List<PushedFamily> families = pushBody.parse(contentType, NameRules.UTF8, size -> {});
            apply(TestPushes.put(key, families.toArray(PushedFamily[]::new)));
            return this;
        } catch (MalformedPushException e) {
            throw new AssertionError(e.getMessage(), e);
        }
    }

    /** Replaces the job's group with metrics in the text format. */
    TestGateway push(String job, String text) throws IOException {
        return push(TestPushes.key(job), TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the uncompressed scrape body for the given {@code Accept} header. */
    byte[] scrape(String accept) throws IOException {
        return scrape(newScrape(accept));
    }

    String scrapeText(String accept) throws IOException {
        return scrapeText(newScrape(accept));
    }

    /** Creates a scrape of the pushed metrics, merged with the given node metrics. */
    Scrape newScrape(String accept, MetricFamily... nodeFamilies) {
        return new Scrape(view, List.of(nodeFamilies), ExpositionFormat.negotiate(accept), cache);
    }

    static String scrapeText(Scrape scrape) throws IOException {
        return new String(scrape(scrape), StandardCharsets.UTF_8);
    }

    static byte[] scrape(Scrape scrape) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        scrape.write(Compression.IDENTITY, out);
        return out.toByteArray();
    }

    private void apply(Command command) {
        var transition = CommandExecutor.apply(
                view, new Batch(view.position().appliedIndex() + 1, 1_000_000_000, List.of(command)));
        if (!(transition.outcomes().get(0) instanceof Outcome.Accepted)) {
            throw new AssertionError(transition.outcomes().get(0).toString());
        }
        view = transition.next();
    }
}
