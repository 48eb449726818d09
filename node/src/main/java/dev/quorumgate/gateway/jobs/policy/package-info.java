/** The monitoring settings that rules and pings give a group, and the check key that follows from them. */
@NullMarked
package dev.quorumgate.gateway.jobs.policy;

import org.jspecify.annotations.NullMarked;
