/** The table of the other members and their reports, and the polling that fills it. Start at {@code MemberReports}. */
@NullMarked
package dev.quorumgate.cluster.reports;

import org.jspecify.annotations.NullMarked;
