package io.holdfast.protocols.kafka;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.admin.TopicSettings;
import io.holdfast.node.log.MessageLimits;
import io.holdfast.node.placement.TopicPlan;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.TopicConfig;

/** The defaults and limits of topics, and Kafka's requests about settings for which the API has no call. Any thread. */
public final class GatewaySettings {
    /** The longest duration in the configuration of a topic. */
    public static final long DURATION_MS_MAX = TopicSettings.SECONDS_MAX * 1000;
    /** The longest time within which a topic can demand compaction. */
    public static final long COMPACTION_DELAY_MS_MAX = TopicSettings.YEAR_SECONDS * 1000;

    private final NodeContext node;

    GatewaySettings(NodeContext node) {
        this.node = node;
    }

    /** A size up to which a topic accepts every batch. */
    public int messageBytesMax(TopicConfig topic) {
        return MessageLimits.of(topic, node.config().limits()).messageBytes();
    }

    /** Of a new topic that names no number. */
    public int defaultReplicas() {
        return TopicPlan.defaultReplicas(node.state().image(), node.metadata().voters());
    }

    /** Whether topics can have local limits. */
    public boolean hasTier() {
        return TopicPlan.permitsLocalLimits(node.state().image());
    }

    /** The number of nodes. */
    public int replicasMax() {
        return node.state().image().nodes().size();
    }

    /** @throws Refusal if the caller may not see the settings of a group */
    public void admitViewOfGroup(RequestContext context, String group) {
        node.access().check(context, "DescribeConfigs", Need.group(Action.ACTION_DESCRIBE, group));
    }

    /** @throws Refusal if the caller may not change the settings of a group */
    public void admitChangeOfGroup(RequestContext context, String group) {
        node.access().check(context, "AlterConfigs", Need.group(Action.ACTION_ALTER, group));
    }

    /** @throws Refusal if the caller may not change the settings of the cluster */
    public void admitChangeOfCluster(RequestContext context) {
        node.access().check(context, "AlterConfigs", Need.cluster(Action.ACTION_ALTER));
    }
}
