package io.holdfast.node.message;

import io.holdfast.v1.Binding;
import java.util.List;

/** What this node knows of the queues of a session's namespace. It asks no other node. Any thread. */
public interface DeclaredView {
    /** Checks no permission, so the result must not reach the client. The same holds for {@link #bindingsTo}. */
    boolean hasQueue(String name);

    List<Binding> bindingsTo(String queue);

    /** Unlike a refused request, it leaves no entry in the audit log. */
    boolean mayPublishTo(String queue);

    /** Must not block. A name can be reported twice. */
    interface Watcher {
        void changed(String queue, boolean exists);
    }

    /**
     * Reports the queues with this prefix to which the user may publish: those that exist, and then each change. A change is reported before
     * its declaration completes.
     *
     * @return ends the reports
     */
    Runnable watch(String prefix, Watcher watcher);
}
