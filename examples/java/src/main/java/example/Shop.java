package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PreparedChecker;
import io.holdfast.client.PreparedOutcome;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Stores sales in a database, and publishes a record for exactly those that the database has committed. The topic must exist.
 *
 * <p>The table {@code outcomes} decides each record. The sale and the checker both try to insert the record's row, and the primary key
 * lets only one of them succeed.
 */
public final class Shop implements AutoCloseable {
    public static final String TOPIC = "sales";

    private static final String GROUP = "shop";
    private static final System.Logger LOG = System.getLogger(Shop.class.getName());

    private final HoldfastClient client;
    private final String databaseUrl;
    private final PreparedChecker checker;
    private final Producer producer;

    /** How far a sale has come. */
    public enum Step {
        RECORD_PREPARED,
        ROWS_INSERTED,
        DATABASE_COMMITTED
    }

    public Shop(HoldfastClient client, String databaseUrl) throws SQLException {
        this.client = client;
        this.databaseUrl = databaseUrl;
        try (Connection database = DriverManager.getConnection(databaseUrl)) {
            update(database, "CREATE TABLE IF NOT EXISTS sales (item TEXT NOT NULL)");
            update(
                    database,
                    "CREATE TABLE IF NOT EXISTS outcomes (message_id TEXT PRIMARY KEY, outcome TEXT NOT NULL)");
        }
        checker = client.newPreparedChecker(GROUP, this::check);
        producer = client.newProducer();
    }

    /** Sells each line of the input. With {@code --crash}, the process ends between the database's commit and the record's. */
    public static void main(String[] arguments) throws IOException, SQLException {
        boolean crashes = List.of(arguments).contains("--crash");
        String address = System.getenv().getOrDefault("HOLDFAST_ADDRESS", "127.0.0.1:7400");
        try (HoldfastClient client = HoldfastClient.connect(address);
                Shop shop = new Shop(client, "jdbc:sqlite:shop.db");
                BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String item = input.readLine(); item != null; item = input.readLine()) {
                shop.sell(item, (step, record) -> {
                    System.out.println(record.messageId() + " " + step);
                    if (crashes && step == Step.DATABASE_COMMITTED) {
                        Runtime.getRuntime().halt(1);
                    }
                });
            }
        }
    }

    /**
     * Sells an item. After any failure, the checker decides the record.
     *
     * @param progress is called after each step
     */
    public void sell(String item, BiConsumer<Step, PreparedRecord> progress) throws SQLException {
        PreparedRecord record = producer.prepare(GROUP, ProducerRecord.of(TOPIC, null, item.getBytes(UTF_8)))
                .join();
        progress.accept(Step.RECORD_PREPARED, record);
        try (Connection database = DriverManager.getConnection(databaseUrl)) {
            database.setAutoCommit(false); // SQLite rolls back when the connection closes without a commit
            // This fails if a checker has rolled the record back.
            update(database, "INSERT INTO outcomes VALUES (?, 'COMMIT')", record.messageId());
            update(database, "INSERT INTO sales VALUES (?)", item);
            progress.accept(Step.ROWS_INSERTED, record);
            database.commit();
        }
        progress.accept(Step.DATABASE_COMMITTED, record);
        try {
            client.schedules().commit(record);
        } catch (HoldfastException e) {
            if (!e.isRetryable()) {
                throw e;
            }
            LOG.log(System.Logger.Level.WARNING, "the item is sold, and a checker will commit its record", e);
        }
    }

    /** The insert waits for a sale whose transaction is open. If it times out, the cluster asks again later. */
    PreparedOutcome check(PreparedRecord record) throws SQLException {
        try (Connection database = DriverManager.getConnection(databaseUrl);
                PreparedStatement query =
                        database.prepareStatement("SELECT outcome FROM outcomes WHERE message_id = ?")) {
            update(database, "INSERT INTO outcomes VALUES (?, 'ROLL_BACK') ON CONFLICT DO NOTHING", record.messageId());
            query.setString(1, record.messageId());
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? PreparedOutcome.valueOf(row.getString(1)) : PreparedOutcome.UNKNOWN;
            }
        }
    }

    private static void update(Connection database, String sql, String... values) throws SQLException {
        try (PreparedStatement statement = database.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setString(i + 1, values[i]);
            }
            statement.executeUpdate();
        }
    }

    @Override
    public void close() {
        producer.close();
        checker.close();
    }
}
