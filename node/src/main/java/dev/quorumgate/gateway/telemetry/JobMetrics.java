package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.jobs.JobAlert;
import dev.quorumgate.gateway.jobs.JobProblems;
import dev.quorumgate.state.runs.JobRunCounters;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Exposes metrics about overdue and failing jobs. They use the label {@code pushed_job} instead of {@code job}, so that
 * queries for a job's own metrics do not match them.
 */
final class JobMetrics implements MultiCollector {
    private static final String JOB_LABEL = "pushed_job";

    private final Supplier<JobProblems> problems;

    JobMetrics(Supplier<JobProblems> problems) {
        this.problems = problems;
    }

    @Override
    public MetricSnapshots collect() {
        JobProblems current = problems.get();
        GaugeSnapshot.Builder overdue = GaugeSnapshot.builder()
                .name("quorumgate_job_overdue_seconds")
                .help(
                        "Time since a job should have run, according to its schedule or its learned interval. Only for overdue jobs: limited to the "
                                + JobProblems.JOBS_MAX + " that became overdue most recently.");
        current.overdue()
                .forEach(job -> overdue.dataPoint(buildDataPoint(
                        Labels.of(JOB_LABEL, job.getKey()), job.getValue().toMillis() / 1e3)));
        GaugeSnapshot.Builder failing = GaugeSnapshot.builder()
                .name("quorumgate_job_failing")
                .help(
                        "1 for a failing job, with the latest cause: refused, condition, exit_code, unfinished or schedule. Limited to the "
                                + JobProblems.JOBS_MAX + " jobs that failed most recently.");
        current.failing()
                .forEach(failure -> failing.dataPoint(buildDataPoint(
                        Labels.of(
                                JOB_LABEL,
                                failure.key().job(),
                                "cause",
                                failure.cause().lowerCaseName()),
                        1)));
        return MetricSnapshots.of(
                overdue.build(),
                failing.build(),
                buildStateGauge(current),
                buildAlertGauge(current),
                buildRunCounter(current));
    }

    private static GaugeSnapshot buildStateGauge(JobProblems problems) {
        GaugeSnapshot.Builder states = GaugeSnapshot.builder()
                .name("quorumgate_job_state")
                .help(
                        "1 for the state of each job in quorumgate_job_runs_total, and of up to " + JobProblems.JOBS_MAX
                                + " other jobs that are failing, overdue or paused. The labels team and display_name are those of its first group.");
        for (JobProblems.Overview job : problems.overviews()) {
            states.dataPoint(buildDataPoint(
                    Labels.of(
                            JOB_LABEL,
                            job.job(),
                            "state",
                            job.state().lowerCaseName(),
                            AlertLabels.TEAM,
                            job.team(),
                            AlertLabels.DISPLAY_NAME,
                            job.displayName()),
                    1));
        }
        return states.build();
    }

    private static GaugeSnapshot buildAlertGauge(JobProblems problems) {
        GaugeSnapshot.Builder alerts = GaugeSnapshot.builder()
                .name("quorumgate_job_problem_time_seconds")
                .help(
                        "Unix time of each failure and each missed run, with the labels of its check and its rule. A learned interval adds schedule_origin=learned and, for a job without pings, severity=info. At most "
                                + JobProblems.ALERTS_MAX + " series.");
        for (JobAlert alert : problems.alerts()) {
            Labels.Builder labels = Labels.builder()
                    .label("cause", alert.cause())
                    .label("reason", alert.reason())
                    .label("problem_id", HexFormat.of().toHexDigits(alert.id()));
            alert.labels().forEach(labels::label);
            alerts.dataPoint(
                    buildDataPoint(labels.build(), (double) alert.since().getEpochSecond()));
        }
        return alerts.build();
    }

    private static CounterSnapshot buildRunCounter(JobProblems problems) {
        CounterSnapshot.Builder runs = CounterSnapshot.builder()
                .name("quorumgate_job_runs")
                .help("Runs by result: ok, failed or unfinished. All nodes have the same counts. Limited to the "
                        + JobProblems.JOBS_MAX + " jobs that failed most recently.");
        for (Map.Entry<String, JobRunCounters> job : problems.runCounters()) {
            for (JobRunCounters.Result result : JobRunCounters.Result.values()) {
                runs.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                        .labels(Labels.of(
                                JOB_LABEL, job.getKey(), "result", result.name().toLowerCase(Locale.ROOT)))
                        .value((double) job.getValue().count(result, problems.nowNanos()))
                        .build());
            }
        }
        return runs.build();
    }

    private static GaugeSnapshot.GaugeDataPointSnapshot buildDataPoint(Labels labels, double value) {
        return GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(labels)
                .value(value)
                .build();
    }
}
