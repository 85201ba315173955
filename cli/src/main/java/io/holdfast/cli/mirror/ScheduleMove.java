package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import io.holdfast.cli.Output;
import io.holdfast.cli.copy.CallBuffer;
import io.holdfast.cli.copy.Pages;
import io.holdfast.cli.copy.ScheduleCopy;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Takes the scheduled records of promoted topics away from their source, or it would append them too after its own promotion. */
record ScheduleMove(HoldfastClient target, HoldfastClient source) {
    /** @param copied the topics that have got their scheduled records before their promotion */
    void run(TopicChoice choice, List<MirroredTopic> copied) {
        Map<String, MirrorStatus> mirrors =
                Maps.uniqueIndex(target.mirrors().list(), one -> one.topic().name());
        Set<String> names = copied.stream().map(MirroredTopic::name).collect(Collectors.toSet());
        String cluster = source.cluster().describe().id();
        for (MirrorStatus topic : choice.in(source)) {
            String name = topic.topic().name();
            MirrorStatus mirror = mirrors.get(name);
            if (!topic.isReadOnly()
                    || mirror == null
                    || mirror.isReadOnly()
                    || !mirror.source().equals(cluster + "/" + topic.topic().id())) {
                continue;
            }
            if (names.contains(name)) {
                move(topic.topic());
            } else if (!source.schedules().listAll(name, "", 1).records().isEmpty()) {
                Output.error(
                        "topic " + name
                                + " was promoted earlier, and its source still has scheduled records. To mirror in the other direction, remove them there with holdfast mirror demote --save");
            }
        }
    }

    private void move(Topic original) {
        String topic = original.name();
        AtomicLong moved = new AtomicLong();
        CallBuffer<ScheduledRecord> calls = new CallBuffer<>(ScheduleCopy.RECORDS_PER_CALL, some -> {
            ScheduleCopy.cancel(source, topic, some);
            moved.addAndGet(some.size());
        });
        Pages.scheduled(source, original).forEach(one -> calls.add(one, ScheduleCopy.bytes(one)));
        calls.flush();
        if (moved.get() > 0) {
            Output.line("moved " + moved + " scheduled records of topic " + topic);
        }
    }
}
