package io.holdfast.node.subject.router;

import io.holdfast.node.log.producer.FakeHomeLog;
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

    /** Fails all renewals so far, and runs the tasks that are due. */
    public void findNoMajority() {
        scene.time.run();
        for (int i = 0; i < scene.refreshes.size(); i++) {
            scene.refreshes.get(i).completeExceptionally(FakeHomeLog.NO_ANSWER);
            scene.time.run();
        }
    }

    /** Ends the running renewal when its lease is over already. */
    public void renewTooLate() {
        scene.time.pass(MetadataLeases.DURATION);
        scene.refreshes.get(scene.refreshes.size() - 1).complete(null);
        scene.time.run();
    }
}
