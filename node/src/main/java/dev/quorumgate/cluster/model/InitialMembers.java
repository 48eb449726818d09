package dev.quorumgate.cluster.model;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The first members of a cluster; sorted by name, never empty, with unique names and addresses. */
public record InitialMembers(List<Member> all) {
    public InitialMembers {
        all = all.stream().sorted(Comparator.comparing(Member::name)).toList();
        if (all.isEmpty()) {
            throw new IllegalArgumentException("a cluster needs a member");
        }
        Set<String> seen = new HashSet<>();
        for (Member member : all) {
            if (!seen.add(member.name())) {
                throw new IllegalArgumentException("member '" + member.name() + "' is listed twice");
            }
            if (!seen.add(member.raftAddress()) || !seen.add(member.adminAddress())) {
                throw new IllegalArgumentException("member '" + member.name() + "' shares an address with another one");
            }
        }
    }

    public Optional<Member> named(String name) {
        return all.stream().filter(member -> member.name().equals(name)).findFirst();
    }

    /** The members other than {@code name}. */
    public List<Member> except(String name) {
        return all.stream().filter(member -> !member.name().equals(name)).toList();
    }

    /** The list as text. It is equal on all nodes that are started with the same members. */
    public String canonical() {
        return all.stream().map(Member::toString).collect(Collectors.joining(","));
    }

    @Override
    public String toString() {
        return canonical();
    }
}
