/**
 * The {@code doctor} command and its diagnostic checks, with one class per topic. Start at
 * {@link dev.quorumgate.admin.cli.doctor.DoctorCommand}.
 */
@NullMarked
package dev.quorumgate.admin.cli.doctor;

import org.jspecify.annotations.NullMarked;
