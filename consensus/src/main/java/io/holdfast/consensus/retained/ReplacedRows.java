package io.holdfast.consensus.retained;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.holdfast.internal.v1.RetainChange;
import io.holdfast.internal.v1.RetainWriter;
import io.holdfast.internal.v1.RetainedRow;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The retained MQTT messages that the latest changes have replaced, so that a leader can withdraw a message which its topic has refused. In
 * memory only: replicas may differ in it, so it only fills in commands, and never decides one. Any thread.
 */
public final class ReplacedRows {
    private static final int BYTES_MAX = 8 << 20;
    private static final int ENTRY_BYTES = 300;

    /** Far longer than a message waits for the answer of its topic. */
    static final Duration KEPT = Duration.ofMinutes(10);

    private final Cache<RetainWriter, Replaced> byWriter;

    /** @param isWithdrawn about the change that has replaced the row */
    private record Replaced(@Nullable RetainedRow row, boolean isWithdrawn) {}

    public ReplacedRows() {
        this(Ticker.systemTicker());
    }

    ReplacedRows(Ticker clock) {
        byWriter = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .ticker(clock)
                .expireAfterWrite(KEPT)
                .maximumWeight(BYTES_MAX)
                .<RetainWriter, Replaced>weigher((writer, replaced) ->
                        ENTRY_BYTES + (replaced.row == null ? 0 : replaced.row.getSerializedSize()))
                .build();
    }

    void add(RetainWriter writer, @Nullable RetainedRow row) {
        byWriter.put(writer, new Replaced(row, false));
    }

    /** Gives a withdrawal the last row before it that is not withdrawn. If that is forgotten, the result withdraws nothing. */
    public RetainChange complete(RetainChange change) {

        Replaced replaced = byWriter.getIfPresent(change.getWithdraws());
        if (replaced == null) {
            return change.toBuilder()
                    .setWithdraws(RetainWriter.getDefaultInstance())
                    .build();
        }
        Replaced before = replaced.row == null ? null : byWriter.getIfPresent(replaced.row.getWriter());
        RetainedRow row = before != null && before.isWithdrawn ? before.row : replaced.row;
        byWriter.put(change.getWithdraws(), new Replaced(row, true));
        return row == null ? change : change.toBuilder().setRow(row).build();
    }
}
