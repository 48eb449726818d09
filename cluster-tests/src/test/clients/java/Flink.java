import java.util.concurrent.CountDownLatch;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.Histogram;
import org.apache.flink.runtime.metrics.DescriptiveStatisticsHistogram;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/**
 * A Flink mini cluster whose job counts 1,000 rows, and then stays until it is killed. The arguments are the directory
 * with config.yaml, and the parallelism.
 */
public class Flink {
    public static void main(String[] arguments) throws Exception {
        var flink = StreamExecutionEnvironment.createLocalEnvironment(
                Integer.parseInt(arguments[1]), GlobalConfiguration.loadConfiguration(arguments[0]));
        flink.fromSequence(1, 1000).map(new Counting()).name("count").sinkTo(new DiscardingSink<>());
        flink.execute("etl");
    }

    public static class Counting extends RichMapFunction<Long, Long> {
        private transient Counter rows;
        private transient Histogram sizes;

        @Override
        public void open(OpenContext context) {
            rows = getRuntimeContext().getMetricGroup().counter("rows");
            sizes = getRuntimeContext().getMetricGroup().histogram("rowSize", new DescriptiveStatisticsHistogram(100));
        }

        @Override
        public Long map(Long row) {
            rows.inc();
            sizes.update(8);
            return row;
        }

        /** Flink reports nothing about a task that has ended. */
        @Override
        public void close() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
