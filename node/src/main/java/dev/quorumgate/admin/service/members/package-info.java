/**
 * The admin RPCs that add, promote, remove and replace members, and their safety checks.
 *
 * <p>{@code MembershipSafetyCheck} compares the healthy voters before and after a change. {@code MemberReplacement}
 * explains the steps that replace a member.
 *
 * <p>In a two-voter cluster, an interrupted replacement may leave three voters. Completing it needs {@code --force},
 * because two voters tolerate no failure.
 */
@NullMarked
package dev.quorumgate.admin.service.members;

import org.jspecify.annotations.NullMarked;
