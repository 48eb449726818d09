package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.ServeCommandLine;
import java.util.ArrayList;
import java.util.List;

/**
 * The command that is printed for starting a restored or recovered node. A backup does not record how its nodes were
 * protected, so the command opens no port to the network on a guess.
 *
 * @param notes what the operator has to add to the command
 */
record StartCommand(String text, List<String> notes) {
    static final StartCommand SERVICE = new StartCommand("sudo systemctl start quorumgate", List.of());

    private static final String LOOPBACK_HTTP = "127.0.0.1:9091";

    /**
     * Completes a command line.
     *
     * @param usesNetwork whether the Raft and admin ports listen on the network
     * @param mayServeNetwork whether the flags are known to protect the HTTP port as the operator intends
     */
    static StartCommand of(ServeCommandLine flags, boolean usesNetwork, boolean mayServeNetwork) {
        ServeCommandLine line = flags;
        List<String> notes = new ArrayList<>();
        if (!mayServeNetwork) {
            line = line.withFlag("web.listen-address", LOOPBACK_HTTP);
            notes.add("the start command serves HTTP only to this machine. To serve clients, replace its"
                    + " --web.listen-address with the --web.* flags of the old nodes, including any --web.config.file");
        }
        if (usesNetwork && flags.flags().stream().noneMatch(StartCommand::decidesOnClusterTls)) {
            line = line.withFlag("cluster.tls-dir", "TLS_DIR");
            notes.add("replace TLS_DIR with the directory of this node's certificate; see 'quorumgate tls --help'");
        }
        return new StartCommand(line.toString(), List.copyOf(notes));
    }

    static boolean usesNetwork(InitialMembers members) {
        return members.members().stream().anyMatch(member -> !Member.isLoopback(member.host()));
    }

    private static boolean decidesOnClusterTls(String flag) {
        return flag.matches("--cluster\\.(tls-[a-z-]+=.+|insecure(=true)?)");
    }
}
