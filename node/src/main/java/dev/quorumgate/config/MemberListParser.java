package dev.quorumgate.config;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses member lists in the syntax of {@code --cluster.initial-members}, such as
 * {@code host1,n2=host2:9191:9192,n3=[fd00::3]:9191}.
 */
public final class MemberListParser {
    static final Pattern NODE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    /** The syntax of a member list entry, for help texts and error messages. */
    public static final String ENTRY_SYNTAX = "[NAME=]HOST[:RAFTPORT[:ADMINPORT]]";

    /** Matches a host without a port. A bare number does not match, because it is a port with a missing colon. */
    static final Pattern HOST = Pattern.compile("\\[[^\\]]+]|(?!\\d+$)[\\w.-]+");

    private static final Pattern ENTRY = Pattern.compile(
            "(?:(?<name>[^=]*)=)?(?<host>\\[[^\\]]+]|[^:=\\[\\]]+)(?::(?<raft>\\d{1,5})(?::(?<admin>\\d{1,5}))?)?");

    private MemberListParser() {}

    /**
     * Parses a comma-separated member list.
     *
     * @param onError receives one message per error
     * @return the members, or empty if the list is invalid
     */
    public static Optional<InitialMembers> parse(String text, Consumer<String> onError) {
        List<Member> members = new ArrayList<>();
        boolean isValid = true;
        for (String entry : text.split(",", -1)) {
            Optional<Member> member = parseEntry(entry.strip());
            if (member.isPresent()) {
                members.add(member.get());
            } else {
                isValid = false;
                onError.accept("expected comma-separated " + ENTRY_SYNTAX + ", got '" + entry + "'");
            }
        }
        if (!isValid) {
            return Optional.empty();
        }
        try {
            return Optional.of(new InitialMembers(members));
        } catch (IllegalArgumentException e) {
            onError.accept(e.getMessage() + " in '" + text + "'");
            return Optional.empty();
        }
    }

    private static Optional<Member> parseEntry(String entry) {
        Matcher matcher = ENTRY.matcher(entry);
        if (!matcher.matches()
                || (matcher.group("raft") == null
                        && !HOST.matcher(matcher.group("host")).matches())) {
            return Optional.empty();
        }
        String host = matcher.group("host").replaceAll("[\\[\\]]", "");
        String name = Objects.requireNonNullElse(matcher.group("name"), Member.defaultNameFor(host));
        int raftPort = matcher.group("raft") == null ? Member.RAFT_PORT : Integer.parseInt(matcher.group("raft"));
        int adminPort = matcher.group("admin") == null ? raftPort + 1 : Integer.parseInt(matcher.group("admin"));
        if (!NODE_NAME.matcher(name).matches()
                || raftPort == 0
                || adminPort == 0
                || raftPort > 65535
                || adminPort > 65535) {
            return Optional.empty();
        }
        return Optional.of(new Member(name, host, raftPort, adminPort));
    }
}
