/**
 * Writes a state view as a scrape response, at about the cost of copying the bytes.
 *
 * <p>Blocks of series are rendered and compressed while they are sent, and cached within a memory budget. A scrape
 * therefore renders only the blocks that have changed since the previous scrape, or that did not fit in the cache.
 * Start at {@link dev.quorumgate.gateway.scrape.Scrape}.
 *
 * <p>A node must be able to serve all data that it has acknowledged.
 *
 * <p><b>Blocks.</b> The name index ({@code docs/internals/state-machine.md#the-view}) is a tree with up to 64 grouping
 * keys per leaf. A {@code ScrapeBlock} contains one family's metrics for the groups in one leaf. Blocks are rendered
 * into a 32 KiB buffer, which is compressed and sent whenever it fills. A scrape therefore needs about 160 KiB
 * regardless of group size, unless a single series has very long names or labels.
 *
 * <p><b>Cache.</b> {@code ScrapeCache} stores rendered blocks for each format and compression, keyed by their immutable
 * leaf. The cache holds no reference to a view.
 *
 * <ul>
 *   <li>The cache uses at most 1/8 of the heap, and is cleared under memory pressure
 *       ({@code docs/internals/alarms.md#memory}).
 *   <li>No lock is held while writing to a client, so concurrent scrapes may render the same block.
 * </ul>
 *
 * <p>{@code ScrapeCacheWarmer} fills the cache for OpenMetrics with gzip, without delaying readiness.
 *
 * <p><b>gzip</b> responses are concatenated from cached chunks ({@code DeflateChunk}). A chunk is recompressed if its
 * dictionary changes. The response's CRC-32 is combined from the chunks' CRCs.
 *
 * <p><b>zstd</b> works the same way, with frames. gzip is the fallback if the native zstd library cannot be loaded.
 *
 * <p><b>Protobuf</b> families are length-prefixed, so the block lengths are summed first. Stored metrics are encoded
 * {@code Metric} messages and are copied verbatim, which preserves even unknown fields. Classic and native histograms
 * of one name get separate messages ({@code FamilyPart}).
 *
 * <p><b>Order.</b> Families are sorted by name (code points), and series by grouping key and then in pushed order. If
 * some groups are untyped, series are grouped by type. The node's own families are merged in. All nodes return
 * identical bytes at the same log index.
 *
 * <h2>OpenMetrics</h2>
 *
 * <p>Prometheus prefers OpenMetrics, so replacing a Pushgateway changes the scrape format. Both formats must therefore
 * yield the same series and values; only metadata may differ.
 *
 * <p>{@code ExpositionFormat} explains why Prometheus 2 gets the text format, and {@code TextDialect} lists the
 * differences for Prometheus 3.
 *
 * <p><b>Fallback to text.</b> OpenMetrics forbids negative counters, {@code NaN} sums and decreasing buckets. Next to a
 * counter {@code x_total}, it also forbids a gauge {@code x}, and a family {@code x_created} as the Python client
 * pushes. Omitting these series would lose data, changing their type would affect other groups, and including them
 * would break strict parsers. While any are stored ({@code OpenMetricsRules}), the whole response therefore uses text
 * 0.0.4, without exemplars.
 *
 * <h2>Name escaping</h2>
 *
 * <p>The scraper selects an {@code Escaping} scheme for names that need quotes. The cache uses {@code allow-utf-8}, as
 * Prometheus 3 does.
 *
 * <p>Other schemes can make two names collide, and a scraper would then reject the scrape or drop an arbitrary sample.
 * {@code MergedFamilies} therefore omits colliding families, and {@code FamilyEscaper} omits colliding series.
 */
@NullMarked
package dev.quorumgate.gateway.scrape;

import org.jspecify.annotations.NullMarked;
