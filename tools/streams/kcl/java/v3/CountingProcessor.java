import software.amazon.kinesis.lifecycle.events.InitializationInput;
import software.amazon.kinesis.lifecycle.events.LeaseLostInput;
import software.amazon.kinesis.lifecycle.events.ProcessRecordsInput;
import software.amazon.kinesis.lifecycle.events.ShardEndedInput;
import software.amazon.kinesis.lifecycle.events.ShutdownRequestedInput;
import software.amazon.kinesis.processor.RecordProcessorCheckpointer;
import software.amazon.kinesis.processor.ShardRecordProcessor;

/** Adds up the bytes of each batch, and prints a line, like tools/bench/src/load/count-records.ts. */
final class CountingProcessor implements ShardRecordProcessor {
    /** As often as Windlass, which writes a checkpoint with each renewal. */
    private static final long CHECKPOINT_MS = 3_333;

    private String shard = "";
    private long checkpointedMs = System.currentTimeMillis();

    @Override
    public void initialize(InitializationInput input) {
        shard = input.shardId();
    }

    @Override
    public void processRecords(ProcessRecordsInput input) {
        var records = input.records();
        long bytes = 0;
        for (var record : records) {
            bytes += record.data().remaining();
        }
        long nowMs = System.currentTimeMillis();
        String first = records.get(0).sequenceNumber();
        System.out.println("batch " + nowMs + " " + shard + " " + first + " " + bytes);
        if (nowMs - checkpointedMs >= CHECKPOINT_MS) {
            checkpointedMs = nowMs;
            checkpoint(input.checkpointer());
        }
    }

    @Override
    public void leaseLost(LeaseLostInput input) {}

    @Override
    public void shardEnded(ShardEndedInput input) {
        checkpoint(input.checkpointer());
    }

    @Override
    public void shutdownRequested(ShutdownRequestedInput input) {
        checkpoint(input.checkpointer());
    }

    private void checkpoint(RecordProcessorCheckpointer checkpointer) {
        try {
            checkpointer.checkpoint();
        } catch (Exception failure) {
            System.out.println("no checkpoint for " + shard + ": " + failure);
        }
    }
}
