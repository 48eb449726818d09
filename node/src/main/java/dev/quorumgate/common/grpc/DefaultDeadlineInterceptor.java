package dev.quorumgate.common.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Adds a deadline to calls that have none, so that no call waits forever. */
public final class DefaultDeadlineInterceptor implements ServerInterceptor {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, Duration> timeoutsByMethod;
    private final ScheduledExecutorService scheduler;

    /**
     * Creates the interceptor.
     *
     * @param timeoutsByMethod the timeouts that override the default of 30 seconds, by full method name
     * @param scheduler the scheduler that cancels calls at their deadline
     */
    public DefaultDeadlineInterceptor(Map<String, Duration> timeoutsByMethod, ScheduledExecutorService scheduler) {
        this.timeoutsByMethod = Map.copyOf(timeoutsByMethod);
        this.scheduler = scheduler;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Context context = Context.current();
        if (context.getDeadline() != null) {
            return next.startCall(call, headers);
        }
        Duration timeout =
                timeoutsByMethod.getOrDefault(call.getMethodDescriptor().getFullMethodName(), DEFAULT_TIMEOUT);
        Context.CancellableContext withDeadline =
                context.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS, scheduler);
        return Contexts.interceptCall(withDeadline, call, headers, next);
    }
}
