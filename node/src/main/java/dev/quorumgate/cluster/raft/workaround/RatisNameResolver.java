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
 *
 * <p>Remove this class when Ratis accepts a custom resolver.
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
        DnsCache dnsCache = DnsCache.of(address);
        return new NameResolver() {
            private Runnable unsubscribe = () -> {};

            @Override
            public String getServiceAuthority() {
                return address;
            }

            @Override
            public void start(Listener2 listener) {
                unsubscribe = dnsCache.subscribe(() -> arguments
                        .getSynchronizationContext()
                        .execute(() -> listener.onResult2(resolveFromCache(address))));
            }

            @Override
            public void refresh() {
                dnsCache.refresh();
            }

            @Override
            public void shutdown() {
                unsubscribe.run();
            }
        };
    }

    private static NameResolver.ResolutionResult resolveFromCache(String address) {
        List<EquivalentAddressGroup> addresses = DnsCache.cachedAddresses(address).stream()
                .map(EquivalentAddressGroup::new)
                .toList();
        Status unresolvedStatus = Status.UNAVAILABLE
                .withDescription("cannot resolve " + address)
                .withCause(DnsCache.of(address).lookupFailure().orElse(null));
        return NameResolver.ResolutionResult.newBuilder()
                .setAddressesOrError(
                        addresses.isEmpty() ? StatusOr.fromStatus(unresolvedStatus) : StatusOr.fromValue(addresses))
                .build();
    }
}
