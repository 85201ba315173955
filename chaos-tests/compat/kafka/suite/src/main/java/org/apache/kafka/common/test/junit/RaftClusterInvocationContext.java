package org.apache.kafka.common.test.junit;

import io.holdfast.suites.HoldfastInstance;
import java.util.List;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;

/**
 * Takes the place of Kafka's class of this name, which starts a cluster of Kafka for each test. This one gives the test a cluster of
 * Holdfast.
 */
public final class RaftClusterInvocationContext implements TestTemplateInvocationContext {
    private final String testName;
    private final ClusterConfig config;
    private final boolean combined;

    /** @param combined whether Kafka's controllers would run in the processes of its brokers, which makes no difference here */
    public RaftClusterInvocationContext(String testName, ClusterConfig config, boolean combined) {
        this.testName = testName;
        this.config = config;
        this.combined = combined;
    }

    @Override
    public String getDisplayName(int invocationIndex) {
        return testName + " [" + invocationIndex + "]";
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
        HoldfastInstance cluster = new HoldfastInstance(config);
        ExecutionCondition once = context -> combined && config.clusterTypes().contains(Type.KRAFT)
                ? ConditionEvaluationResult.disabled("the same test runs with separate controllers")
                : ConditionEvaluationResult.enabled("");
        BeforeEachCallback start = context -> {
            if (config.isAutoStart()) {
                cluster.start();
            }
        };
        AfterTestExecutionCallback stop = context -> cluster.stop();
        return List.of(once, start, stop, new ClusterInstanceParameterResolver(cluster));
    }
}
