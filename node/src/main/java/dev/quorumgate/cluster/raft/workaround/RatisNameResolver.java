package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.common.grpc.DnsCache;
import java.net.URI;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;

/**
 * Resolves host names for Ratis channels through the {@link DnsCache}. Ratis opens new channels after each election, so
 * failover would otherwise depend on DNS. Duplicates {@code MemberNameResolver} for the gRPC classes that Ratis shades.
 */
public final class RatisNameResolver extends NameResolverProvider {
    private static final String SCHEME = "last-good-address";
    private static final RatisNameResolver INSTANCE = new RatisNameResolver();

    private RatisNameResolver() {}

    public static void install() {
        NameResolverRegistry.getDefaultRegistry().register(INSTANCE);
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return 10; // Ratis specifies no scheme, so the highest priority wins
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        String address = target.getPath().substring(1);
        DnsCache host = DnsCache.of(address);
        return new NameResolver() {
            private Runnable stop = () -> {};

            @Override
            public String getServiceAuthority() {
                return address;
            }

            @Override
            public void start(Listener2 listener) {
                stop = host.follow(
                        () -> arguments.getSynchronizationContext().execute(() -> listener.onResult2(result(address))));
            }

            @Override
            public void refresh() {
                host.refresh();
            }

            @Override
            public void shutdown() {
                stop.run();
            }
        };
    }

    private static NameResolver.ResolutionResult result(String address) {
        List<EquivalentAddressGroup> found = DnsCache.lastGood(address).stream()
                .map(EquivalentAddressGroup::new)
                .toList();
        Status unknown = Status.UNAVAILABLE
                .withDescription("cannot resolve " + address)
                .withCause(DnsCache.of(address).failure().orElse(null));
        return NameResolver.ResolutionResult.newBuilder()
                .setAddressesOrError(found.isEmpty() ? StatusOr.fromStatus(unknown) : StatusOr.fromValue(found))
                .build();
    }
}
