package dev.quorumgate.app.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: {@link HeapSizer} changes no JVM option if the operator has tuned the heap.
 *
 * <p>Method: each case runs in a separate JVM, because a JVM option cannot be reset to its unset state.
 */
class HeapSizerOptionsTest {
    @Test
    void adjustsOptionsOfUntunedG1() throws Exception {
        assertThat(changedOptions("-XX:+UseG1GC"))
                .containsExactlyInAnyOrder("G1PeriodicGCInterval", "MinHeapFreeRatio", "MaxHeapFreeRatio");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:G1PeriodicGCInterval=60000", "-XX:MinHeapFreeRatio=30", "-XX:MaxHeapFreeRatio=60"})
    void explicitHeapOptionDisablesSizer(String option) throws Exception {
        assertThat(changedOptions("-XX:+UseG1GC", option)).isEmpty();
    }

    @Test
    void nonG1CollectorDisablesSizer() throws Exception {
        assertThat(changedOptions("-XX:+UseSerialGC")).isEmpty();
    }

    private static List<String> changedOptions(String... options) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), ChangedOptionsPrinter.class.getName()));
        Process jvm = new ProcessBuilder(command).start();
        String printed = new String(jvm.getInputStream().readAllBytes(), UTF_8);
        String errors = new String(jvm.getErrorStream().readAllBytes(), UTF_8);

        assertThat(jvm.waitFor()).as(errors).isZero();
        return printed.lines().toList();
    }

    /** Starts {@link HeapSizer}, and prints the names of the JVM options that it changed. */
    static final class ChangedOptionsPrinter {
        private ChangedOptionsPrinter() {}

        public static void main(String[] arguments) {
            HeapSizer.start().close();
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).getDiagnosticOptions().stream()
                    .filter(option -> option.getOrigin() == VMOption.Origin.MANAGEMENT)
                    .map(VMOption::getName)
                    .forEach(System.out::println);
        }
    }
}
