package io.holdfast.exactlyonce;

import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.KafkaSinkBuilder;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Copies a topic with Flink's exactly-once sink. Arguments: addresses, input, output, the naming of transactions or {@code default}, a folder for
 * checkpoints, and optionally a checkpoint to start from, or {@code crash}: then the process dies between its first checkpoint with records and
 * their commit. The failure of a task ends the process.
 */
public final class FlinkCopy {
    private FlinkCopy() {}

    public static void main(String[] arguments) throws Exception {
        Configuration settings = new Configuration();
        settings.setString("execution.checkpointing.interval", "1 s");
        settings.setString("execution.checkpointing.dir", "file://" + arguments[4]);
        settings.setString("restart-strategy.type", "none");
        settings.setString("rest.bind-address", "127.0.0.1");
        boolean crashes = arguments.length > 5 && arguments[5].equals("crash");
        if (arguments.length > 5 && !crashes) {
            settings.setString("execution.state-recovery.path", "file://" + arguments[5]);
        }
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(1, settings);

        KafkaSource<String> source = KafkaSource.<String>builder()
                .setBootstrapServers(arguments[0])
                .setTopics(arguments[1])
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        DataStream<String> records = flink.fromSource(source, WatermarkStrategy.noWatermarks(), "input");
        // The first branch hears of a checkpoint before the sink does.
        records.map(new Crash(crashes));
        KafkaSinkBuilder<String> sink = KafkaSink.<String>builder()
                .setBootstrapServers(arguments[0])
                .setRecordSerializer(KafkaRecordSerializationSchema.<String>builder()
                        .setTopic(arguments[2])
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix(arguments[2])
                .setProperty("transaction.timeout.ms", "900000"); // the default is above Kafka's limit too
        if (!arguments[3].equals("default")) {
            sink.setTransactionNamingStrategy(TransactionNamingStrategy.valueOf(arguments[3]));
        }
        records.sinkTo(sink.build());
        flink.execute();
    }

    private static final class Crash implements MapFunction<String, String>, CheckpointedFunction, CheckpointListener {
        private static final long serialVersionUID = 1;

        private final boolean isArmed;
        private boolean hasRecords;
        private long firstWithRecords = Long.MAX_VALUE;

        Crash(boolean isArmed) {
            this.isArmed = isArmed;
        }

        @Override
        public String map(String record) {
            hasRecords = true;
            return record;
        }

        @Override
        public void initializeState(FunctionInitializationContext context) {
            // It stores nothing.
        }

        @Override
        public void snapshotState(FunctionSnapshotContext context) {
            if (hasRecords) {
                firstWithRecords = Math.min(firstWithRecords, context.getCheckpointId());
            }
        }

        @Override
        public void notifyCheckpointComplete(long checkpoint) {
            if (isArmed && checkpoint >= firstWithRecords) {
                Runtime.getRuntime().halt(0);
            }
        }
    }
}
