import io.debezium.config.Configuration;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import io.debezium.relational.history.SchemaHistoryListener;
import io.debezium.storage.kafka.history.KafkaSchemaHistory;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Copies the changes of a PostgreSQL database into topics until its input ends. Arguments: Kafka's bootstrap servers, and the port of the
 * database on this machine. DebeziumIT runs it.
 */
public class CopyChanges {
    public static void main(String[] arguments) throws Exception {
        String servers = arguments[0];
        createSchemaHistory(servers);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
                DebeziumEngine<ChangeEvent<String, String>> engine = DebeziumEngine.create(Json.class)
                        .using(settings(servers, arguments[1]))
                        .notifying(change -> send(producer, change))
                        .using((success, message, failure) -> {
                            if (!success) {
                                System.err.println(message + ": " + failure);
                                Runtime.getRuntime().halt(1);
                            }
                        })
                        .build()) {
            new Thread(engine).start();
            System.in.readAllBytes();
        }
        System.exit(0);
    }

    /** As the connectors for MySQL and Oracle do. The one for PostgreSQL needs no history. */
    private static void createSchemaHistory(String servers) {
        KafkaSchemaHistory history = new KafkaSchemaHistory();
        Configuration settings = Configuration.create()
                .with(KafkaSchemaHistory.BOOTSTRAP_SERVERS, servers)
                .with(KafkaSchemaHistory.TOPIC, "schema-history")
                .with(KafkaSchemaHistory.NAME, "shop")
                .build();
        history.configure(settings, null, SchemaHistoryListener.NOOP, true);
        if (!history.storageExists()) {
            history.initializeStorage();
        }
    }

    private static Properties settings(String servers, String port) {
        Properties settings = new Properties();
        settings.put("name", "shop");
        settings.put("topic.prefix", "shop");
        settings.put("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        settings.put("plugin.name", "pgoutput");
        settings.put("database.hostname", "127.0.0.1");
        settings.put("database.port", port);
        settings.put("database.user", "postgres");
        settings.put("database.dbname", "postgres");
        settings.put("bootstrap.servers", servers);
        settings.put("offset.storage", "org.apache.kafka.connect.storage.KafkaOffsetBackingStore");
        settings.put("offset.storage.topic", "offsets");
        settings.put("offset.storage.partitions", "3");
        settings.put("offset.storage.replication.factor", "1");
        settings.put("offset.flush.interval.ms", "0"); // the test waits for offsets
        return settings;
    }

    private static void send(KafkaProducer<String, String> producer, ChangeEvent<String, String> change) {
        try {
            producer.send(new ProducerRecord<>(change.destination(), change.key(), change.value()))
                    .get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
