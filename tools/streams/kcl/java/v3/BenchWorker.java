import java.util.Map;
import software.amazon.kinesis.coordinator.CoordinatorConfig;
import software.amazon.kinesis.coordinator.Scheduler;
import software.amazon.kinesis.leases.LeaseAssignmentStrategy;
import software.amazon.kinesis.leases.LeaseManagementConfig;
import software.amazon.kinesis.metrics.NullMetricsFactory;
import software.amazon.kinesis.retrieval.polling.PollingConfig;

/**
 * The peer of the benchmark `leases`. Arguments, each as name=value: kinesis, dynamodb, stream,
 * application, worker, and tuned (true or false). SIGTERM stops it gracefully.
 */
public final class BenchWorker {
    public static void main(String[] arguments) {
        Map<String, String> settings = KclWorker.parseSettings(arguments);
        var configs = KclWorker.createConfigs(settings, CountingProcessor::new);
        var coordinator = configs.coordinatorConfig();
        var leases = Version.leases(configs);
        // Only shortens the first start: KCL sleeps this long after it has created the leases.
        leases.shardSyncIntervalMillis(2_000);
        var polling = new PollingConfig(settings.get("stream"), configs.kinesisClient());
        if (Boolean.parseBoolean(settings.get("tuned"))) {
            tune(coordinator, leases, polling);
        }
        var scheduler = new Scheduler(
                configs.checkpointConfig(),
                coordinator,
                leases,
                configs.lifecycleConfig(),
                configs.metricsConfig().metricsFactory(new NullMetricsFactory()),
                configs.processorConfig(),
                configs.retrievalConfig().retrievalSpecificConfig(polling));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> KclWorker.shutDown(scheduler)));
        scheduler.run();
    }

    /** The defaults of Windlass. Both already have leases of 10 s, and read 10,000 records at once. */
    private static void tune(
            CoordinatorConfig coordinator, LeaseManagementConfig leases, PollingConfig polling) {
        leases.leaseAssignmentStrategy(LeaseAssignmentStrategy.LEASE_COUNT_BASED);
        leases.leaseAssignmentIntervalMillis(1_000L);
        leases.workerUtilizationAwareAssignmentConfig().workerMetricsReporterFreqInMillis(2_500);
        leases.dynamoDbLockBasedLeaderLeaseDurationInMillis(10_000);
        leases.dynamoDbLockBasedLeaderHeartbeatPeriodInMillis(2_500);
        coordinator.shardConsumerDispatchPollIntervalMillis(100);
        polling.idleTimeBetweenReadsInMillis(333);
    }

    private BenchWorker() {}
}
