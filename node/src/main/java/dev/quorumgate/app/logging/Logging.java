package dev.quorumgate.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import dev.quorumgate.config.NodeConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures Logback for the process, and flushes the log at exit. */
public final class Logging {
    /** Libraries with many messages at INFO that do not help operators. */
    private static final List<String> VERBOSE_LOGGERS =
            List.of("org.apache.ratis", "org.eclipse.jetty", "io.javalin", "io.grpc", "io.prometheus");

    /** Loggers that warn about client errors, which the clients already see in the response. */
    private static final List<String> CLIENT_ERROR_LOGGERS =
            List.of("org.eclipse.jetty.http.HttpParser", "org.eclipse.jetty.util.HostPort");

    /**
     * Loggers that warn with a stack trace on every connection attempt. The node reports unreachable members itself.
     */
    private static final List<String> CONNECTION_LOGGERS = List.of(
            "io.grpc.internal.ManagedChannelImpl", "org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl");

    /** The name of the access logger, which logs each HTTP request at INFO. */
    private static final String ACCESS_LOGGER = "dev.quorumgate.http.server.AccessLog";

    private static final String CONSOLE = "console";

    private Logging() {}

    /** Flushes the log and stops logging. The process must call one of the shutdown methods before it exits. */
    public static void shutdown() {
        findConsoleAppender().ifPresent(AsyncConsoleAppender::stop);
    }

    /**
     * Logs a final error and stops logging. Operators and service managers take the last line as the reason for the
     * exit.
     */
    public static void shutdownWithError(Logger caller, String error) {
        findConsoleAppender()
                .ifPresent(
                        console -> console.stopWithLastLine(console.encodeLine(caller.getName(), Level.ERROR, error)));
    }

    /** Writes a final unformatted message and stops logging. */
    public static void shutdownWithMessage(String message) {
        findConsoleAppender().ifPresent(console -> console.stopWithLastLine(message.getBytes(StandardCharsets.UTF_8)));
    }

    public static long droppedLines() {
        return findConsoleAppender().map(AsyncConsoleAppender::droppedLines).orElse(0L);
    }

    private static Optional<AsyncConsoleAppender> findConsoleAppender() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        return context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(CONSOLE) instanceof AsyncConsoleAppender console
                ? Optional.of(console)
                : Optional.empty();
    }

    /**
     * Disables logging, for CLI commands that work on data files. The commands report errors themselves, and library
     * messages would only be noise.
     */
    public static void silence() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
        SLF4JBridgeHandler.removeHandlersForRootLogger();
    }

    public static void configure(NodeConfig.Log log) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        LineEncoder encoder = log.format() == NodeConfig.Log.Format.JSON
                ? new LineEncoder(new JsonLine())
                : new LineEncoder(new LogfmtLine());
        encoder.setContext(context);
        encoder.start();
        AsyncConsoleAppender appender = new AsyncConsoleAppender(context, encoder, System.err::writeBytes);
        appender.setName(CONSOLE);
        if (log.level() != NodeConfig.Log.Level.DEBUG) {
            appender.addFilter(new RatisNoiseFilter());
            appender.addFilter(new DuplicateWarningFilter());
        }
        appender.start();
        ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        Level level = Level.toLevel(log.level().name());
        root.setLevel(level);
        for (String name : VERBOSE_LOGGERS) {
            // Even at debug level: thousands of library lines per request would bury the node's messages.
            context.getLogger(name).setLevel(level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
        }
        CLIENT_ERROR_LOGGERS.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
        CONNECTION_LOGGERS.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
        // The access log has a separate flag, and ignores --log.level.
        context.getLogger(ACCESS_LOGGER).setLevel(log.accessLogEnabled() ? Level.INFO : Level.OFF);
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }
}
