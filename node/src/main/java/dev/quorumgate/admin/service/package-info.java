/**
 * The admin service for operators, over gRPC. It connects the interfaces of {@code cluster} and {@code gateway} with
 * the generated stubs, and does not use Raft directly. Start at {@link dev.quorumgate.admin.service.AdminEndpoint}.
 */
@NullMarked
package dev.quorumgate.admin.service;

import org.jspecify.annotations.NullMarked;
