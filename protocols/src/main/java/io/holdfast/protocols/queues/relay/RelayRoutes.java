package io.holdfast.protocols.queues.relay;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.RemovedRoute;
import java.time.Duration;
import java.util.List;

/** Gives records that have waited the routes that were removed meanwhile, in addition to the present ones. Any thread. */
final class RelayRoutes {
    /** Each has an index of all bindings that it has used. */
    private static final int KEPT_MAX = 8;

    private final SubjectRoutes present;
    private final LoadingCache<Past, SubjectRoutes> past;

    private record Past(Namespace root, List<RemovedRoute> removed) {}

    RelayRoutes(SubjectRoutes present) {
        this.present = present;
        past = CacheBuilder.newBuilder()
                .maximumSize(KEPT_MAX)
                .expireAfterAccess(Duration.ofSeconds(5))
                .build(CacheLoader.from(this::restore));
    }

    /** Whether a subject has a binding now. */
    boolean hasBindings() {
        return present.hasBindings();
    }

    /**
     * Without removed routes, the result follows the metadata, and can then lack a route that is removed later.
     *
     * @param removed the newest first
     */
    SubjectRoutes with(MetadataImage image, List<RemovedRoute> removed) {
        return removed.isEmpty()
                ? present
                : past.getUnchecked(new Past(image.namespaces().root(), removed));
    }

    private SubjectRoutes restore(Past key) {
        return present.in(key.root.with(key.removed));
    }

    void forgetUnused() {
        past.cleanUp();
    }
}
