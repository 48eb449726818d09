package dev.quorumgate.http;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Captures log events until closed: warnings and errors from all loggers, and optionally lower levels from one class.
 */
public final class LogCapture implements AutoCloseable {
    private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final Logger targetLogger;
    private final @Nullable Level previousLevel;
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.WARN)
                    || event.getLoggerName().equals(targetLogger.getName())) {
                event.prepareForDeferredProcessing(); // records the name of this thread
                events.add(event);
            }
        }
    };

    private LogCapture(Logger targetLogger, Level level) {
        this.targetLogger = targetLogger;
        previousLevel = targetLogger.getLevel();
        targetLogger.setLevel(level);
        appender.setContext(root.getLoggerContext());
        appender.start();
        root.addAppender(appender);
    }

    public static LogCapture open() {
        return open(Level.WARN, LogCapture.class);
    }

    /** Starts capturing all warnings and errors, plus the given class's events at the given level or above. */
    public static LogCapture open(Level level, Class<?> loggerClass) {
        return new LogCapture((Logger) LoggerFactory.getLogger(loggerClass), level);
    }

    public List<ILoggingEvent> events() {
        return List.copyOf(events);
    }

    @Override
    public void close() {
        root.detachAppender(appender);
        targetLogger.setLevel(previousLevel);
        appender.stop();
    }
}
