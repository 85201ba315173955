package io.holdfast.node.request;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open calls of a node, through which a revocation reaches all protocols. It stays empty if permissions are not checked. Any thread. */
public final class OpenCallRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(OpenCallRegistry.class);

    private final Set<OpenCall> calls = ConcurrentHashMap.newKeySet();
    private final boolean isEnforced;

    OpenCallRegistry(boolean isEnforced) {
        this.isEnforced = isEnforced;
    }

    /** The owner of the call must remove it when it ends. */
    public void add(OpenCall call) {
        if (isEnforced) {
            calls.add(call);
        }
    }

    public void remove(OpenCall call) {
        calls.remove(call);
    }

    /** For a change of users or permissions. */
    public void checkAgain() {
        checkEach(OpenCall::checkAgain);
    }

    public void checkCredentials() {
        checkEach(OpenCall::checkCredentials);
    }

    private void checkEach(Consumer<OpenCall> check) {
        for (OpenCall call : calls) {
            try {
                check.accept(call);
            } catch (RuntimeException e) { // the remaining calls must not keep a revoked permission
                LOG.warn("could not check the permissions of an open call", e);
            }
        }
    }
}
