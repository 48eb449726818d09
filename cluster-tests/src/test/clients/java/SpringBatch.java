import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.batch.core.Job;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.repeat.RepeatStatus;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * A Spring Batch job that counts 1,000 rows. With --fail=true, it then fails. Its other arguments are those of Spring
 * Boot.
 */
@Configuration
@EnableAutoConfiguration
public class SpringBatch {
    public static void main(String[] arguments) {
        System.exit(SpringApplication.exit(SpringApplication.run(SpringBatch.class, arguments)));
    }

    @Bean
    Job job(
            JobRepository repository,
            PlatformTransactionManager transactions,
            MeterRegistry meters,
            @Value("${fail:false}") boolean fails) {
        return new JobBuilder("import", repository)
                .start(new StepBuilder("copy", repository)
                        .tasklet(
                                (contribution, chunk) -> {
                                    meters.counter("rows").increment(1000);
                                    if (fails) {
                                        throw new IllegalStateException("the source is gone");
                                    }
                                    return RepeatStatus.FINISHED;
                                },
                                transactions)
                        .build())
                .build();
    }
}
