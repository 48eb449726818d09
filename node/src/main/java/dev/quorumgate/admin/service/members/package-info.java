/**
 * The admin RPCs that add, promote, remove and replace members, and their safety checks.
 *
 * <p>{@code MembershipSafetyCheck} compares the healthy voters before and after a change. {@code MemberReplacement}
 * explains the steps that replace a member. There are two special cases:
 *
 * <ul>
 *   <li>In a two-voter cluster, an interrupted replacement may leave three voters. Completing it needs {@code --force},
 *       because two voters tolerate no failure.
 *   <li>A leader at commit c496888 or earlier changes two voters at once, and cannot complete a replacement that a
 *       newer leader started. Use {@code member promote} and {@code member remove}.
 * </ul>
 */
@NullMarked
package dev.quorumgate.admin.service.members;

import org.jspecify.annotations.NullMarked;
