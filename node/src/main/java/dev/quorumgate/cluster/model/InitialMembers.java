package dev.quorumgate.cluster.model;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The members that bootstrap a cluster. The list is sorted by name, is never empty, and has unique names and addresses.
 */
public record InitialMembers(List<Member> members) {
    public InitialMembers {
        members = members.stream().sorted(Comparator.comparing(Member::name)).toList();
        if (members.isEmpty()) {
            throw new IllegalArgumentException("a cluster needs a member");
        }
        Set<String> seen = new HashSet<>();
        for (Member member : members) {
            if (!seen.add(member.name())) {
                throw new IllegalArgumentException("member '" + member.name() + "' is listed twice");
            }
            if (!seen.add(member.raftAddress()) || !seen.add(member.adminAddress())) {
                throw new IllegalArgumentException("member '" + member.name() + "' shares an address with another one");
            }
        }
    }

    public Optional<Member> findByName(String name) {
        return members.stream().filter(member -> member.name().equals(name)).findFirst();
    }

    public List<Member> membersExcept(String name) {
        return members.stream().filter(member -> !member.name().equals(name)).toList();
    }

    /** Returns the member list as a string that is identical on all nodes started with the same members. */
    public String toCanonicalString() {
        return members.stream().map(Member::toString).collect(Collectors.joining(","));
    }

    @Override
    public String toString() {
        return toCanonicalString();
    }
}
