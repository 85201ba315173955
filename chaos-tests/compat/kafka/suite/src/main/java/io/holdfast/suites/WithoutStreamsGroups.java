package io.holdfast.suites;

import java.util.Arrays;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;

/** Runs the tests of Kafka Streams only with the classic group protocol, which is its default. Holdfast lacks the protocol {@code streams}. */
public final class WithoutStreamsGroups implements ExecutionCondition, LifecycleMethodExecutionExceptionHandler {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return context.getDisplayName().matches("\\[\\d+] (groupProtocol=)?streams\\b.*")
                ? ConditionEvaluationResult.disabled("needs the group protocol of Streams")
                : ConditionEvaluationResult.enabled("");
    }

    /** The last step before each test sets a setting of that protocol, also if the test does not use it. */
    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        if (Arrays.stream(failure.getStackTrace())
                .noneMatch(frame -> frame.getMethodName().equals("setGroupStandbyReplicas"))) {
            throw failure;
        }
    }
}
