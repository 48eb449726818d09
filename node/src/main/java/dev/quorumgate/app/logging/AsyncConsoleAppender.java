package dev.quorumgate.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Writes log lines through Logback's asynchronous appender, so that a blocked stderr does not block requests. Events
 * are encoded before they are queued, which bounds the queue in bytes; an event object could retain any amount of
 * memory. Thread-safe.
 */
final class AsyncConsoleAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int BYTES_MAX = 4 << 20;

    /** The minimum size charged for a line, which also bounds the number of queued lines. */
    private static final int LINE_BYTES_MIN = 256;

    private static final int FLUSH_MILLIS_MAX = 3000;

    private final LineEncoder encoder;
    private final AsyncAppenderBase<byte[]> queue = new AsyncAppenderBase<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private long reportedDrops;

    AsyncConsoleAppender(LoggerContext context, LineEncoder encoder, Consumer<byte[]> output) {
        this.encoder = encoder;
        setContext(context);
        AppenderBase<byte[]> writer = new AppenderBase<>() {
            @Override
            protected void append(byte[] line) {
                queuedBytes.addAndGet(-accountedBytes(line));
                output.accept(line);
            }
        };
        writer.setContext(context);
        writer.start();
        queue.setContext(context);
        queue.setName("log");
        queue.setQueueSize(BYTES_MAX / LINE_BYTES_MIN + 2); // stopping adds two lines to a full queue
        queue.setNeverBlock(true);
        queue.setMaxFlushTime(FLUSH_MILLIS_MAX);
        queue.addAppender(writer);
        queue.start();
    }

    long droppedLines() {
        return dropped.get();
    }

    byte[] encodeLine(String caller, Level level, String message) {
        LoggingEvent event = new LoggingEvent();
        event.setLoggerName(caller);
        event.setLevel(level);
        event.setMessage(message);
        event.setInstant(Instant.now());
        return encoder.encode(event);
    }

    @Override
    protected void append(ILoggingEvent event) {
        enqueueOrDrop(encoder.encode(event)); // encode outside the lock: toString() may take other locks
    }

    private synchronized void enqueueOrDrop(byte[] line) {
        // Keep dropping lines until the queue is half empty, or a slow reader would get a warning with every line.
        if (queuedBytes.get() + accountedBytes(line) > (dropped.get() > reportedDrops ? BYTES_MAX / 2 : BYTES_MAX)) {
            dropped.incrementAndGet();
        } else {
            reportDrops();
            enqueue(line);
        }
    }

    /**
     * Writes the queued lines and a final line, and stops the appender. Times out after a few seconds, so that the
     * process can exit.
     */
    synchronized void stopWithLastLine(byte[] lastLine) {
        if (isStarted()) {
            super.stop();
            reportDrops();
            enqueue(lastLine);
            queue.stop();
        }
    }

    @Override
    public void stop() {
        stopWithLastLine(new byte[0]);
    }

    private void reportDrops() {
        long count = dropped.get() - reportedDrops;
        if (count > 0) {
            reportedDrops += count;
            enqueue(encodeLine(
                    Logging.class.getName(),
                    Level.WARN,
                    "dropped " + count + " log lines, because stderr was read too slowly"));
        }
    }

    private void enqueue(byte[] line) {
        queuedBytes.addAndGet(accountedBytes(line));
        queue.doAppend(line);
    }

    private static int accountedBytes(byte[] line) {
        return Math.max(LINE_BYTES_MIN, line.length);
    }
}
