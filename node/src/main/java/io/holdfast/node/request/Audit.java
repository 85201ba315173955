package io.holdfast.node.request;

import java.util.List;

/** Receives the decisions of {@link AccessControl} that operators must be able to trace. Any thread; does not block. */
@FunctionalInterface
public interface Audit {
    /**
     * @param call name of the API's call that the request is, or stands for
     * @param refusal the reason; empty if the request is permitted
     */
    void record(RequestContext context, String call, List<Need> needs, String refusal);
}
