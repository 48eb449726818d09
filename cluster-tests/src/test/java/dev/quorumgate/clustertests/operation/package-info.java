/** What operators use on a running cluster: the command line, certificates, alarms and alerts. */
@NullMarked
package dev.quorumgate.clustertests.operation;

import org.jspecify.annotations.NullMarked;
