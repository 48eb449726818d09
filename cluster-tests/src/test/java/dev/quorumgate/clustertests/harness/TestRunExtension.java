package dev.quorumgate.clustertests.harness;

import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Provides a {@link TestRun} to each test and to {@code @BeforeAll} methods, and closes it afterwards. Attaches the
 * last log lines of each node to a test failure.
 */
final class TestRunExtension
        implements ParameterResolver, TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {
    private static final Namespace NAMESPACE = Namespace.create(TestRunExtension.class);

    /** Carries the nodes' last log lines into the stack trace of a test failure. */
    private static final class NodeLogsException extends Exception {
        private static final long serialVersionUID = 1;

        NodeLogsException(String logTails) {
            super(logTails, null, false, false);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestRun.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return store(context)
                .getOrComputeIfAbsent(context.getUniqueId(), id -> new TestRun(directoryName(context)), TestRun.class);
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        attachNodeLogs(context, failure);
        throw failure;
    }

    @Override
    public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        attachNodeLogs(context, failure);
        throw failure;
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        attachNodeLogs(context, failure);
        throw failure;
    }

    private static void attachNodeLogs(ExtensionContext context, Throwable failure) {
        if (failure instanceof TestAbortedException) {
            return;
        }
        for (ExtensionContext scope = context;
                scope != null;
                scope = scope.getParent().orElse(null)) {
            TestRun run = store(scope).get(scope.getUniqueId(), TestRun.class);
            if (run != null) {
                failure.addSuppressed(new NodeLogsException(run.recordFailure()));
            }
        }
    }

    private static Store store(ExtensionContext context) {
        return context.getStore(NAMESPACE);
    }

    /** Returns {@code TestClass/testMethod}, followed by the display name if the method has several invocations. */
    private static Path directoryName(ExtensionContext context) {
        String className = context.getRequiredTestClass().getSimpleName();
        String method = context.getTestMethod().map(each -> each.getName()).orElse("all");
        boolean isParameterized =
                context.getTestMethod().isPresent() && !context.getDisplayName().startsWith(method + "(");
        String name = isParameterized ? method + "-" + toSlug(context.getDisplayName()) : method;
        return Path.of(className, name);
    }

    private static String toSlug(String text) {
        return text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-|-$", "");
    }
}
