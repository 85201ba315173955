package io.holdfast.chaos.scenario;

import io.holdfast.chaos.workload.ConsumerGroupWorkload;
import io.holdfast.chaos.workload.KafkaWorkload;
import io.holdfast.chaos.workload.ListWorkload;
import io.holdfast.chaos.workload.LogShape;
import io.holdfast.chaos.workload.LogWorkload;
import io.holdfast.chaos.workload.QueueShape;
import io.holdfast.chaos.workload.QueueWorkload;
import io.holdfast.chaos.workload.RecordWorkload;
import io.holdfast.chaos.workload.RegisterWorkload;
import io.holdfast.chaos.workload.ScheduleWorkload;
import io.holdfast.chaos.workload.SubjectWorkload;
import io.holdfast.chaos.workload.TableWorkload;
import io.holdfast.chaos.workload.TransactionWorkload;
import io.holdfast.chaos.workload.Workload.Maker;
import java.util.ArrayList;
import java.util.List;

/**
 * The workloads of a scenario, in addition to those of every scenario.
 *
 * @param own those that the scenario is about, which always run
 * @param protocols those that only {@link Choice#ALL} runs
 * @param hasRollback whether the cluster can lose acknowledged records, which {@link RecordWorkload} does not excuse
 */
public record Workloads(List<Maker> own, List<Maker> protocols, boolean hasRollback) {
    static final Workloads USUAL = new Workloads(List.of(), List.of(), false);

    /** Whether a run has the clients of other protocols. */
    public enum Choice {
        GRPC,
        ALL
    }

    List<Maker> chosen(Choice choice, boolean clocksAreRight) {
        List<Maker> chosen = new ArrayList<>(List.of(
                LogWorkload.of(LogShape.USUAL),
                QueueWorkload.of(QueueShape.USUAL),
                ConsumerGroupWorkload::new,
                (environment, folder, began, seed) ->
                        new ScheduleWorkload(environment, folder, began, seed, clocksAreRight),
                ListWorkload::new,
                (environment, folder, began, seed) ->
                        new TableWorkload(environment, folder, began, seed, clocksAreRight),
                SubjectWorkload::new,
                RegisterWorkload::new));
        if (!hasRollback) {
            chosen.add(RecordWorkload::new);
        }
        chosen.addAll(own);
        if (choice == Choice.ALL) {
            chosen.add(KafkaWorkload::new);
            chosen.add(TransactionWorkload::new); // it has Kafka's clients too
            chosen.addAll(protocols);
        }
        return chosen;
    }
}
