/** Polls and stores the status reports of the other cluster members. Start at {@code MemberReports}. */
@NullMarked
package dev.quorumgate.cluster.reports;

import org.jspecify.annotations.NullMarked;
