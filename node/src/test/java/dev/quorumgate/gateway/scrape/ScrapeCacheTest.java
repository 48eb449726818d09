package dev.quorumgate.gateway.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStream;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.StateView;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the scrape cache avoids repeated rendering, stays within its memory budget, and never changes a response.
 *
 * <p>Method: cached responses are compared with uncached responses.
 */
class ScrapeCacheTest {
    private static final long LARGE_BUDGET = 1L << 30;
    private static final ExpositionFormat TEXT = ExpositionFormat.negotiate(TestGateway.TEXT);
    private static final List<ExpositionFormat> FORMATS = List.of(
            TEXT,
            ExpositionFormat.negotiate(TestGateway.OPENMETRICS),
            ExpositionFormat.negotiate(TestGateway.DELIMITED));
    private static final ScrapeCache.Variant GZIPPED_TEXT = new ScrapeCache.Variant(TEXT.encoding(), Compression.GZIP);

    private ScrapeCache cache = new ScrapeCache(LARGE_BUDGET);

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {0, 1, 2, 3})
    void concurrentScrapesOfSeveralViewsAreCorrectWithAnyBudget(int seed) throws Exception {
        Random random = new Random(seed);
        long budget = 20_000L << (2 * seed);
        cache = new ScrapeCache(budget);
        StateView view = viewWithGroups(150, 20);
        List<Callable<Long>> scrapes = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            StateView scrapedView = random.nextInt(3) == 0
                    ? applyCommand(view, push(random.nextInt(200), 1 + random.nextInt(40), random.nextInt()))
                    : view;
            view = scrapedView;
            ExpositionFormat format = FORMATS.get(random.nextInt(FORMATS.size()));
            Compression compression = List.of(Compression.values()).get(random.nextInt(3));
            scrapes.add(() -> {
                assertThat(scrape(scrapedView, format, compression)).isEqualTo(scrapeUncached(scrapedView, format));
                return cache.heapBytes();
            });
        }
        ExecutorService scrapers = Executors.newFixedThreadPool(4);
        try {
            for (Future<Long> bytes : scrapers.invokeAll(scrapes)) {
                assertThat(bytes.get()).isBetween(0L, budget);
            }
        } finally {
            scrapers.shutdown();
        }
        cache.clearAndSuspend();
        assertThat(cache.heapBytes()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void clearingCacheMidBlockDoesNotCorruptResponse(Compression compression) throws IOException {
        StateView view = viewWithGroups(3, 3000);
        scrape(view, TEXT, compression);
        ByteArrayOutputStream client = new ByteArrayOutputStream() {
            private int writes;

            @Override
            public synchronized void write(byte[] bytes, int from, int length) {
                assertThat(length).isLessThanOrEqualTo(ScrapeOutput.CHUNK_BYTES);
                super.write(bytes, from, length);
                if (++writes == 5) {
                    cache.clearAndSuspend();
                }
            }
        };

        new Scrape(view, List.of(), TEXT, cache).write(compression, client);

        assertThat(decompress(client.toByteArray(), compression)).isEqualTo(scrapeUncached(view, TEXT));
        assertThat(cache.heapBytes()).isZero();
    }

    @Test
    void respectsGrowthLimitAfterBeingCleared() throws IOException {
        StateView view = viewWithGroups(3, 3000);
        cache.clearAndSuspend();
        cache.limitGrowth(100_000);

        scrape(view, TEXT, Compression.IDENTITY);

        assertThat(cache.heapBytes()).isBetween(50_000L, 100_000L);
    }

    @Test
    void rerendersOnlyBlockOfChangedGroup() throws IOException {
        StateView before = viewWithGroups(1000, 1);
        List<EncodedChunk> values = scrapeFirstChunks(before, "m");
        List<EncodedChunk> failures = scrapeFirstChunks(before, "push_failure_time_seconds");

        StateView after = applyCommand(before, push(7, 1, -1));

        assertThat(scrapeFirstChunks(after, "m"))
                .filteredOn(each -> !values.contains(each))
                .hasSize(1);
        assertThat(scrapeFirstChunks(after, "push_failure_time_seconds")).isEqualTo(failures);
    }

    /** Covers small and large groups, because a group with many families uses a different internal representation. */
    @ParameterizedTest(name = "{0} other families")
    @ValueSource(ints = {0, 100})
    void alternatingScrapesOfTwoViewsReturnCorrectValues(int otherFamilies) throws IOException {
        PushedFamily[] families = IntStream.range(0, otherFamilies)
                .mapToObj(i -> TestPushes.gaugeWithHelp("other" + i, "", TestPushes.metric(0)))
                .toArray(PushedFamily[]::new);
        StateView before = applyCommand(
                applyCommand(StateView.EMPTY, TestPushes.put(TestPushes.key("j0"), families)), push(0, 1, 1));
        StateView after = applyCommand(before, push(0, 1, 2));

        for (StateView view : List.of(before, after, before, after)) {
            assertThat(scrape(view, TEXT, Compression.GZIP)).isEqualTo(scrapeUncached(view, TEXT));
        }
    }

    @Test
    void uncompressedTextLeavesCapacityForCompressedText() throws IOException {
        cache = new ScrapeCache(400_000);
        StateView view = viewWithGroups(1000, 10);

        scrape(view, TEXT, Compression.IDENTITY);

        assertThat(cache.heapBytes()).isGreaterThan(150_000);
        assertThat(scrapeFirstChunks(view, "m")).isEqualTo(scrapeFirstChunks(view, "m"));
    }

    @Test
    void evictsBlocksOfDeletedGroups() throws IOException {
        StateView view = viewWithGroups(200, 1);
        scrape(view, TEXT, Compression.GZIP);

        scrape(applyCommand(view, new Command.Wipe()), TEXT, Compression.GZIP);

        assertThat(cache.heapBytes()).isZero();
    }

    @Test
    void evictsUnusedEncoding() throws IOException {
        StateView view = viewWithGroups(200, 1);
        scrape(view, TEXT, Compression.GZIP);
        long gzipOnlyBytes = cache.heapBytes();
        scrape(view, TEXT, Compression.IDENTITY);
        assertThat(cache.heapBytes()).isGreaterThan(gzipOnlyBytes);

        for (int i = 0; i <= ScrapeCache.UNUSED_SCRAPES_MAX; i++) {
            scrape(view, TEXT, Compression.GZIP);
        }

        assertThat(cache.heapBytes()).isEqualTo(gzipOnlyBytes);
    }

    /**
     * Scrapes the state view, and returns the first cached gzip chunk of each block in the family. The chunks compare
     * by identity, so equal chunks were reused.
     */
    private List<EncodedChunk> scrapeFirstChunks(StateView view, String name) throws IOException {
        scrape(view, TEXT, Compression.GZIP);
        FamilyIndexEntry family = Objects.requireNonNull(view.byName().get(name));
        List<EncodedChunk> chunks = new ArrayList<>();
        new ScrapeBlocks(view, cache)
                .allMatch(
                        family,
                        family.type(),
                        block -> chunks.add(
                                Objects.requireNonNull(block.cacheEntry().findChunk(GZIPPED_TEXT, 0))));
        return chunks;
    }

    private byte[] scrape(StateView view, ExpositionFormat format, Compression compression) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new Scrape(view, List.of(), format, cache).write(compression, out);
        return decompress(out.toByteArray(), compression);
    }

    private static byte[] scrapeUncached(StateView view, ExpositionFormat format) throws IOException {
        return TestGateway.scrape(new Scrape(view, List.of(), format, new ScrapeCache(0)));
    }

    private static byte[] decompress(byte[] response, Compression compression) throws IOException {
        InputStream bytes = new ByteArrayInputStream(response);
        try (InputStream in = switch (compression) {
            case IDENTITY -> bytes;
            case GZIP -> new GZIPInputStream(bytes);
            case ZSTD -> new ZstdInputStream(bytes);
        }) {
            return in.readAllBytes();
        }
    }

    private static StateView viewWithGroups(int count, int series) {
        List<Command> pushes =
                IntStream.range(0, count).mapToObj(i -> push(i, series, i)).toList();
        return TestReplica.viewWith(pushes);
    }

    private static StateView applyCommand(StateView view, Command command) {
        return CommandExecutor.dryRun(view, command).next();
    }

    private static Command push(int job, int series, int value) {
        PushedMetric[] metrics = IntStream.range(0, series)
                .mapToObj(i -> TestPushes.metric(value, "series", Integer.toString(10_000 + i)))
                .toArray(PushedMetric[]::new);
        return TestPushes.post(TestPushes.key("j" + job), TestPushes.gaugeWithHelp("m", "", metrics));
    }
}
