package dev.quorumgate.http.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.gateway.scrape.Compression;
import dev.quorumgate.gateway.scrape.Scrape;
import dev.quorumgate.http.server.ReadMemoryBudget;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Goal: the first Prometheus scrape after startup is served from the cache. */
class ScrapeCacheWarmerTest {
    private static final String PROMETHEUS_3 = "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.6,"
            + "application/openmetrics-text;version=0.0.1;q=0.5,text/plain;version=1.0.0;escaping=allow-utf-8;q=0.4,"
            + "text/plain;version=0.0.4;q=0.3,*/*;q=0.2";

    private final ReadMemoryBudget memory = new ReadMemoryBudget(new HeapBudgets(64 << 20));
    private final StateView view = CommandExecutor.dryRun(
                    StateView.EMPTY,
                    TestRules.put(
                            TestPushes.key("a"),
                            IntStream.range(0, 5000)
                                    .mapToObj(i -> "m{shard=\"" + i + "\"} 1\n")
                                    .collect(Collectors.joining())))
            .next();

    @Test
    void prometheusScrapeIsFullyCachedAfterWarmUp() throws IOException {
        new ScrapeCacheWarmer(memory).render(view);
        long cached = memory.cache().heapBytes();

        new Scrape(view, List.of(), ExpositionFormat.negotiate(PROMETHEUS_3), memory.cache())
                .write(Compression.GZIP, OutputStream.nullOutputStream());

        assertThat(memory.cache().heapBytes()).isPositive().isEqualTo(cached);
    }
}
