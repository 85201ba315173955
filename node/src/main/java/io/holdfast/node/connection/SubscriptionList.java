package io.holdfast.node.connection;

import io.holdfast.v1.SessionSubscription;
import java.util.List;

/** Some of a connection's subscriptions to subjects, as their owner knows them. Any thread; no method blocks. */
public interface SubscriptionList {
    int count();

    List<SessionSubscription> describe(int countMax);
}
