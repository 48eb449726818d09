/**
 * The admin service for operators, over gRPC. It connects the interfaces of {@code cluster} and {@code gateway} with
 * the generated stubs, and does not use Raft directly. Start at {@link dev.quorumgate.admin.service.AdminEndpoint}.
 *
 * <p>{@code AdminEndpoint} implements the gRPC service in {@code quorumgate/admin/v1/admin.proto}, and
 * {@code admin/cli} is its client. The service shares the admin port with the node-to-node service. Server reflection
 * is enabled for {@code grpcurl}.
 *
 * <h2>RPC handling</h2>
 *
 * <p>RPCs that change the cluster run on the leader ({@code CallForwarder}). A follower forwards them only after a
 * quorum has confirmed the leader, so a hung leader results in a "no quorum" error that names the unresponsive voters.
 *
 * <p>{@code BoundedRpcExecutor} runs the RPCs. Each RPC has a deadline, so a slow client cannot hold a thread.
 *
 * <p><b>Permissions.</b> An operator has all permissions, and does not need {@code --web.enable-admin-api}.
 *
 * <p><b>Barrier entries.</b> {@code health} and {@code verify} append a <em>barrier entry</em>, which has no commands.
 * Each node retains its view ({@code docs/internals/state-machine.md#the-view}) as of the last barrier, so
 * {@code verify} can compare all members at one log index while pushes continue ({@code ReplicaVerifier}).
 *
 * <h2>Stopping a node</h2>
 *
 * <p>{@code drain --wait} drains the node immediately, which moves leadership away, and then asks once per second for
 * permission to stop. Each node keeps its {@code StopPermission} in memory and publishes it in its status report. The
 * permission is therefore independent of the leader, and ends with the process.
 *
 * <p>{@code StopState} in {@code admin.proto} lists the states. {@code SafeStopCheck} explains how concurrent claims
 * are resolved, and {@code PeerVoterStatus} decides which voters count toward the remaining quorum.
 *
 * <ul>
 *   <li>Restarting all nodes looks the same as shutting down the cluster, so a shutdown requires
 *       {@code --allow-full-stop}.
 *   <li>{@code MembershipSafetyCheck} rejects a membership change if the new quorum would depend on nodes that may
 *       stop. It misses a claim made between its check and the change.
 * </ul>
 */
@NullMarked
package dev.quorumgate.admin.service;

import org.jspecify.annotations.NullMarked;
