package dev.quorumgate.admin.service.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.config.InvalidConfigException;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.config.NodeConfigReader;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinCommandLineTest {
    @Test
    void newNodeInheritsLeaderFlagsExceptIdentityAndDataPaths() throws InvalidConfigException {
        assertThat(buildJoinCommand(
                        "h4", "--web.config.file=/etc/my web.yml", "--storage.path=/d", "--persistence.file=/d/pg"))
                .isEqualTo("quorumgate serve --cluster.node-id=n4 --cluster.join=h1:2"
                        + " --cluster.advertise-address=h4:7 --admin.advertise-address=h4:8"
                        + " '--web.config.file=/etc/my web.yml' --cluster.insecure=true --limit.groups=5"
                        + " --storage.path=EMPTY_FOLDER");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            h4 | --web.listen-address=:80                 | --web.listen-address=:80
            h4 | --web.listen-address=h1:80               | --web.listen-address=h4:80
            h4 | --web.listen-address=[::1]:80            | --web.listen-address=[::1]:80
            h4 | --web.listen-address=10.0.0.1:80         | --web.listen-address=ITS_HOST:80
            h1 | --web.listen-address=h1:80               | --web.listen-address=h1:HTTP_PORT
            h1 | --log.level=warn                         | --web.listen-address=:HTTP_PORT
            h4 | --web.external-url=https://h1/pg         | --web.external-url=https://h4/pg
            h4 | --web.external-url=https://u:p@balancer/ | --web.external-url=https://balancer/
            """)
    void rewritesHttpAddressesForNewNode(String host, String leaderFlag, String expected)
            throws InvalidConfigException {
        assertThat(buildJoinCommand(host, leaderFlag)).contains(" " + expected + " ");
    }

    private static String buildJoinCommand(String host, String... flags) throws InvalidConfigException {
        List<String> identity = List.of("--cluster.node-id=n1", "--cluster.initial-members=n1=h1:1:2,n2=h2:1:2");
        NodeConfig leader = NodeConfigReader.read(
                Stream.concat(identity.stream(), Stream.of(flags)).toList(),
                Map.of("QUORUMGATE_LIMIT_GROUPS", "5", "QUORUMGATE_CLUSTER_INSECURE", "true"));
        return new JoinCommandLine(
                        leader.cluster().self(), leader.displayFlags().flagsForNewMember())
                .build(new Member("n4", host, 7, 8), "--cluster.join=h1:2");
    }
}
