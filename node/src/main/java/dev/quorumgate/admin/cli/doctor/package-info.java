/**
 * The command {@code doctor} and its checks. Each check examines one kind of thing. Start at
 * {@link dev.quorumgate.admin.cli.doctor.DoctorCommand}.
 */
@NullMarked
package dev.quorumgate.admin.cli.doctor;

import org.jspecify.annotations.NullMarked;
