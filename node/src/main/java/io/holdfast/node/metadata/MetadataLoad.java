package io.holdfast.node.metadata;

import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Gets the current metadata once after the start of a node, and then ends {@link ClusterState#isLoading}. Ends with the timer. */
public final class MetadataLoad {
    private static final Duration ATTEMPT = Duration.ofSeconds(1);
    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final MetadataClient metadata;
    private final ClusterState state;
    private final ScheduledExecutorService timer;
    private final CompletableFuture<Boolean> loaded = new CompletableFuture<>();

    public MetadataLoad(MetadataClient metadata, ClusterState state, ScheduledExecutorService timer) {
        this.metadata = metadata;
        this.state = state;
        this.timer = timer;
    }

    /** Blocks. Returns false if the metadata have not arrived in this time; the load then continues in the background. */
    public boolean run(Duration patience) {
        timer.execute(this::load);
        return loaded.completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private void load() {
        Retry.every(RETRY_AFTER, Timer.of(timer))
                .run(() -> metadata.current(ATTEMPT), failure -> true)
                .thenAccept(image -> {
                    state.publish(image);
                    state.setLoading(false);
                    loaded.complete(true);
                });
    }
}
