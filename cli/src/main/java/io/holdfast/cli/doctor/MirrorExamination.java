package io.holdfast.cli.doctor;

import io.holdfast.cli.RemoteStorage;
import io.holdfast.cli.mirror.StatusText;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.Topic;
import java.util.List;

/** Looks for mirrors that do not copy, and for settings from Kafka that have no effect. */
record MirrorExamination(Findings findings) {
    void run(List<Topic> topics, List<MirrorStatus> mirrors) {
        topics.forEach(topic -> RemoteStorage.note(topic)
                .ifPresent(note -> findings.warning(note, "check that the disks have room for its whole retention")));
        for (MirrorStatus mirror : mirrors) {
            String problem = StatusText.problem(mirror);
            if (!problem.isEmpty()) {
                findings.warning(
                        "mirror " + mirror.topic().name() + ": " + problem,
                        mirror.isFromBackup()
                                ? "if no restore is running, run holdfast backup restore --resume"
                                : mirror.role() == MirrorStatus.Role.PROMOTING
                                        ? "run holdfast mirror promote again"
                                        : "check that holdfast mirror run is running, and read its output");
            }
        }
    }
}
