package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.Shop.Step;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PreparedOutcome;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.testing.HoldfastExtension;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(HoldfastExtension.class)
@Timeout(180)
class ShopTest {
    private HoldfastClient client;
    private String url;
    private Shop shop;

    @BeforeEach
    void open(HoldfastClient connected, @TempDir Path folder) throws SQLException {
        client = connected;
        url = "jdbc:sqlite:" + folder.resolve("shop.db") + "?busy_timeout=200";
        client.topics().create(Shop.TOPIC, 1, 1);
        shop = new Shop(client, url);
    }

    @AfterEach
    void close() {
        shop.close();
        client.topics().delete(Shop.TOPIC);
    }

    @Test
    void shouldPublishWhatTheDatabaseHasAfterACrashAtEachStep() throws Exception {
        for (Step step : Step.values()) {
            assertThrows(
                    IllegalStateException.class,
                    () -> shop.sell(step.name(), at(step, record -> {
                        throw new IllegalStateException("crash");
                    })));
        }
        shop.close();

        shop = new Shop(client, url);
        while (client.schedules().listPrepared(Shop.TOPIC, "", 1).totalRecords() > 0) {
            Thread.sleep(200);
        }

        assertSoldAndPublished(List.of("DATABASE_COMMITTED"));
    }

    @Test
    void shouldGiveNoAnswerWhileTheTransactionIsOpen() throws SQLException {
        shop.sell("book", at(Step.ROWS_INSERTED, record -> assertThrows(SQLException.class, () -> shop.check(record))));

        assertSoldAndPublished(List.of("book"));
    }

    @Test
    void shouldFailASaleWhoseQuestionCameFirst() throws SQLException {
        Consumer<PreparedRecord> question =
                record -> assertEquals(PreparedOutcome.ROLL_BACK, assertDoesNotThrow(() -> shop.check(record)));

        assertThrows(SQLException.class, () -> shop.sell("book", at(Step.RECORD_PREPARED, question)));

        assertSoldAndPublished(List.of());
    }

    private static BiConsumer<Step, PreparedRecord> at(Step wanted, Consumer<PreparedRecord> action) {
        return (step, record) -> {
            if (step == wanted) {
                action.accept(record);
            }
        };
    }

    private void assertSoldAndPublished(List<String> items) throws SQLException {
        List<String> sold = new ArrayList<>();
        try (Connection database = DriverManager.getConnection(url);
                Statement query = database.createStatement();
                ResultSet rows = query.executeQuery("SELECT item FROM sales")) {
            while (rows.next()) {
                sold.add(rows.getString(1));
            }
        }
        List<String> published = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(Shop.TOPIC))) {
            reader.forEach(record -> published.add(new String(record.value(), UTF_8)));
        }
        assertEquals(items, sold);
        assertEquals(items, published);
    }
}
