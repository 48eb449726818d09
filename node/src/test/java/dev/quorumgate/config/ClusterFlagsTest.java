package dev.quorumgate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.DataDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the member names and addresses that a node derives from minimal flags, on machines with different hosts files.
 */
class ClusterFlagsTest {

    /** Fake machines named host2, with the address 10.0.0.2, that differ in how they resolve their own host name. */
    enum FakeMachine implements Machine {
        DEBIAN(Location.LOOPBACK),
        DNS(Location.INTERFACE),
        NAT(Location.ELSEWHERE),
        NO_DNS(Location.UNKNOWN);

        private final Location hostNameLocation;

        FakeMachine(Location hostNameLocation) {
            this.hostNameLocation = hostNameLocation;
        }

        @Override
        public String hostName() {
            return "host2";
        }

        @Override
        public Location locateHost(String host) {
            return switch (host) {
                case "host2", "host2.example.org" -> hostNameLocation;
                case "10.0.0.2", "alias2", "fd00::2" -> Location.INTERFACE;
                default -> Member.isLoopback(host) ? Location.LOOPBACK : Location.ELSEWHERE;
            };
        }

        @Override
        public String reverseLookup(String address) {
            return address;
        }

        @Override
        public List<String> addresses() {
            return List.of("10.0.0.2");
        }

        @Override
        public Optional<String> findSourceAddress(String host) {
            return Optional.of("10.0.0.2").filter(any -> host.startsWith("10."));
        }
    }

    @TempDir
    Path storage;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEBIAN | initial-members=host1,host2,host3                   | host2                       | :9191 :9192
            DNS    | initial-members=host1,host2,host3                   | host2                       | host2:9191 host2:9192
            NAT    | initial-members=host1.example.org,host2.example.org | host2.example.org           | :9191 :9192
            DEBIAN | initial-members=10.0.0.1,10.0.0.2                   | 10.0.0.2                    | 10.0.0.2:9191 10.0.0.2:9192
            DEBIAN | initial-members=[fd00::1],[fd00::2]                 | fd00--2=[fd00::2]:9191:9192 | [fd00::2]:9191 [fd00::2]:9192
            DEBIAN | initial-members=alias1:71,alias2:71                 | alias2=alias2:71:72         | alias2:71 alias2:72
            DEBIAN | initial-members=n1=host1:9191,n2=host2:9191         | n2=host2:9191:9192          | :9191 :9192
            DEBIAN | initial-members=n1=host2:71,n2=host2:81             | n1=host2:71:72              | host2:71 host2:72
            DEBIAN | initial-members=host1,host2 node-id=host1           | host1                       | host1:9191 host1:9192
            NAT    | initial-members=a,b advertise-address=b             | b                           | :9191 :9192
            NO_DNS | initial-members=host1,host2,host3                   | host2                       | host2:9191 host2:9192
            DEBIAN | initial-members=n1=host1,n2=host2 listen-address=:9191 | n2=host2:9191:9192       | :9191 :9192
            DEBIAN | join=host1                                          | host2                       | :9191 :9192
            DEBIAN | join=host1 initial-members=host1,host3,host4        | host2                       | :9191 :9192
            DEBIAN | join=host1.example.org                              | host2.example.org           | :9191 :9192
            DNS    | join=host1.other.org:9192                           | host2                       | host2:9191 host2:9192
            DEBIAN | join=10.0.0.1                                       | 10.0.0.2                    | 10.0.0.2:9191 10.0.0.2:9192
            DEBIAN | join=host1 advertise-address=alias2                 | alias2                      | alias2:9191 alias2:9192
            DEBIAN | join=host1:9192 advertise-address=host2:9191        | n1=host2:9191:9192          | :9191 :9192
            DEBIAN | join=localhost:7192                                 | n1=127.0.0.1:9191:9192      | 127.0.0.1:9191 127.0.0.1:9192
            DEBIAN | advertise-address=host2                             | n1=host2:9191:9192          | :9191 :9192
            DNS    | advertise-address=host2:9191                        | n1=host2:9191:9192          | host2:9191 host2:9192
            DEBIAN | tls-dir=tls                                         | n1=127.0.0.1:9191:9192      | 127.0.0.1:9191 127.0.0.1:9192
            """)
    void derivesListenAddressesThatPeersCanReach(
            FakeMachine machine, String flags, String member, String listenAddresses) throws Exception {
        NodeConfig config = readConfig(machine, flags);

        assertThat(config.cluster().self().toShortString()).isEqualTo(member);
        assertThat(config.cluster().listenAddress() + " " + config.cluster().adminListenAddress())
                .isEqualTo(listenAddresses);
        assertThat(config.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            initial-members=host1,host3           | has neither the name of this machine, 'host2', nor one of its addresses
            initial-members=a=host2:71,b=host2:81 | several members are on this machine
            initial-members=host1;host2           | expected comma-separated [NAME=]HOST
            initial-members=http://host2          | expected comma-separated [NAME=]HOST
            join=9192                             | expected host:port
            join=192.0.2.1                        | --cluster.advertise-address: required with --cluster.join
            tls-dir=                              | is a variable unset?
            """)
    void rejectsInvalidClusterFlagsWithReason(String flags, String message) {
        assertThatThrownBy(() -> readConfig(FakeMachine.DEBIAN, flags)).hasMessageContaining(message);
    }

    @Test
    void keepsUnreachableExplicitListenAddressAndWarns() throws Exception {
        NodeConfig config = readConfig(FakeMachine.DEBIAN, "initial-members=host1,host2 listen-address=host2:9191");

        assertThat(config.cluster().listenAddress()).hasToString("host2:9191");
        assertThat(config.warnings())
                .singleElement()
                .asString()
                .contains("a loopback address", "set --cluster.listen-address=:9191");
    }

    @ParameterizedTest
    @CsvSource({
        "NO_DNS, advertise-address=host2:9191",
        "DNS, advertise-address=host2:9191 listen-address=127.0.0.1:9191"
    })
    void unreachableSingleNodeListensOnLoopbackAndWarns(FakeMachine machine, String flags) throws Exception {
        NodeConfig config = readConfig(machine, flags);

        assertThat(config.cluster().adminListenAddress()).hasToString("127.0.0.1:9192");
        assertThat(config.warnings()).anyMatch(warning -> warning.contains("other machines cannot reach this node"));
    }

    @Test
    void existingNodeKeepsNameWhenJoinFlagIsAdded() throws Exception {
        try (DataDirectory directory = DataDirectory.open(storage)) {
            directory.writeIdentity(DataDirectory.Identity.forBootstrap("n1", "cluster", "folder", "")
                    .asActiveMember());
        }

        assertThat(readConfig(FakeMachine.DEBIAN, "join=host1").cluster().self())
                .hasToString("n1=host2:9191:9192");
    }

    @Test
    void tlsDirProvidesDefaultsForUnsetTlsFiles() throws Exception {
        assertThat(readConfig(FakeMachine.DNS, "tls-dir=tls tls-ca-file=all.pem")
                        .cluster()
                        .adminTls())
                .contains(new NodeConfig.TlsFiles(Path.of("tls/tls.crt"), Path.of("tls/tls.key"), Path.of("all.pem")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DNS    | initial-members=host1,host2,host3 | host2:9191 or host2:9192 | host1 host2 host3
            DEBIAN | initial-members=host1,host2,host3 | :9191 or :9192           | host1 host2 host3
            DNS    | join=host1                        | host2:9191 or host2:9192 | host2 host1
            DNS    | advertise-address=host2           | host2:9191 or host2:9192 | host2
            DNS    | listen-address=10.0.0.2:9191      | 10.0.0.2:9191            | 10.0.0.2
            """)
    void networkAddressNeedsCertificatesOrInsecureFlag(FakeMachine machine, String flags, String open, String hosts)
            throws Exception {
        assertThatThrownBy(() -> readConfig(machine, flags + " insecure=false"))
                .hasMessageContainingAll(
                        "can reach " + open, "'quorumgate tls node " + hosts + "'", "--cluster.insecure");
        assertThat(readConfig(machine, flags + " insecure=false tls-dir=tls")
                        .cluster()
                        .tls())
                .isPresent();
        assertThat(readConfig(machine, flags + " insecure").cluster().tls()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"node-id=n1", "join=127.0.0.1:9292", "initial-members=n1=localhost,n2=host2:9291:9292 node-id=n2"
            })
    void loopbackAddressesNeedNoCertificates(String flags) throws Exception {
        assertThat(readConfig(FakeMachine.DEBIAN, flags + " insecure=false")
                        .cluster()
                        .tls())
                .isEmpty();
    }

    private NodeConfig readConfig(FakeMachine machine, String flags) throws InvalidConfigException {
        List<String> arguments =
                Stream.of(flags.split(" ", -1)).map(flag -> "--cluster." + flag).toList();
        return NodeConfigReader.read(
                arguments,
                Map.of("QUORUMGATE_STORAGE_PATH", storage.toString(), "QUORUMGATE_CLUSTER_INSECURE", "true"),
                machine);
    }
}
