import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.Protocol;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.cloudwatch.CloudWatchAsyncClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.kinesis.KinesisAsyncClient;
import software.amazon.kinesis.common.ConfigsBuilder;
import software.amazon.kinesis.common.InitialPositionInStream;
import software.amazon.kinesis.common.InitialPositionInStreamExtended;
import software.amazon.kinesis.coordinator.Scheduler;
import software.amazon.kinesis.metrics.NullMetricsFactory;
import software.amazon.kinesis.processor.ShardRecordProcessorFactory;
import software.amazon.kinesis.processor.SingleStreamTracker;
import software.amazon.kinesis.retrieval.polling.PollingConfig;

/**
 * A worker with the defaults of KCL. It polls, and starts at the beginning of the stream. Unlike in
 * production, it uses local endpoints, and sends no metrics to CloudWatch.
 *
 * <p>Arguments, each as name=value: kinesis and dynamodb (endpoints), stream, application, worker, file
 * (see RecordFile), compatible2x (true or false; only for KCL 3). SIGTERM stops it gracefully.
 */
public final class KclWorker {
    /** Longer than KCL waits for its processors. */
    private static final long SHUTDOWN_SECONDS_MAX = 60;

    public static void main(String[] arguments) throws Exception {
        Map<String, String> settings = parseSettings(arguments);
        RecordFile file = new RecordFile(Path.of(settings.get("file")));
        Scheduler scheduler = createScheduler(settings, file);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(scheduler, file)));
        file.event("starting", "");
        scheduler.run();
    }

    static Map<String, String> parseSettings(String[] arguments) {
        Map<String, String> settings = new HashMap<>();
        for (String argument : arguments) {
            int at = argument.indexOf('=');
            settings.put(argument.substring(0, at), argument.substring(at + 1));
        }
        return settings;
    }

    private static void end(Scheduler scheduler, RecordFile file) {
        file.event("ending", "");
        file.event("ended", shutDown(scheduler));
    }

    /** Returns how it ended. */
    static String shutDown(Scheduler scheduler) {
        try {
            boolean isClean =
                    scheduler.startGracefulShutdown().get(SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
            return isClean ? "gracefully" : "not gracefully";
        } catch (Exception failure) {
            return failure.toString();
        }
    }

    static ConfigsBuilder createConfigs(
            Map<String, String> settings, ShardRecordProcessorFactory processors) {
        AwsCredentialsProvider credentials =
                StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test"));
        Region region = Region.US_EAST_1;
        // Without TLS, the stand-ins don't support HTTP/2.
        SdkAsyncHttpClient http =
                NettyNioAsyncHttpClient.builder().protocol(Protocol.HTTP1_1).maxConcurrency(200).build();
        var kinesis = KinesisAsyncClient.builder().region(region).credentialsProvider(credentials)
                .httpClient(http).endpointOverride(URI.create(settings.get("kinesis"))).build();
        var dynamodb = DynamoDbAsyncClient.builder().region(region).credentialsProvider(credentials)
                .httpClient(http).endpointOverride(URI.create(settings.get("dynamodb"))).build();
        // Never called, because of NullMetricsFactory below.
        var cloudWatch = CloudWatchAsyncClient.builder().region(region)
                .credentialsProvider(credentials).httpClient(http).build();
        String stream = settings.get("stream");
        var position = InitialPositionInStreamExtended.newInitialPosition(
                InitialPositionInStream.TRIM_HORIZON);
        return new ConfigsBuilder(new SingleStreamTracker(stream, position),
                settings.get("application"), kinesis, dynamodb, cloudWatch,
                settings.get("worker"), processors);
    }

    private static Scheduler createScheduler(Map<String, String> settings, RecordFile file) {
        var configs = createConfigs(settings, () -> new FileProcessor(file));
        var polling = new PollingConfig(settings.get("stream"), configs.kinesisClient());
        boolean isCompatibleWith2 = Boolean.parseBoolean(settings.get("compatible2x"));
        return new Scheduler(
                configs.checkpointConfig(),
                Version.coordinator(configs, isCompatibleWith2),
                Version.leases(configs),
                configs.lifecycleConfig(),
                configs.metricsConfig().metricsFactory(new NullMetricsFactory()),
                configs.processorConfig(),
                configs.retrievalConfig().retrievalSpecificConfig(polling));
    }

    private KclWorker() {}
}
