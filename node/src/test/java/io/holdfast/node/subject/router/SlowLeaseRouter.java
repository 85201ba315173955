package io.holdfast.node.subject.router;

import io.holdfast.node.metadata.MetadataLeases;
import io.holdfast.node.request.NodeContext;

/** A router whose renewals of the lease end when the test says so. */
public final class SlowLeaseRouter {
    private final RouterScene scene = new RouterScene(false);
    public final Router router = scene.router;
    public final NodeContext node = router.node;

    public SlowLeaseRouter() {
        scene.isCutOff = true;
    }

    /** Ends the running renewal when its lease is over already. */
    public void renewTooLate() {
        scene.time.pass(MetadataLeases.DURATION);
        scene.refreshes.get(scene.refreshes.size() - 1).complete(null);
        scene.time.run();
    }
}
