package io.holdfast.cli.doctor;

import io.holdfast.cli.EngineText;
import io.holdfast.client.ClusterAdmin;
import io.holdfast.client.EngineFinding;
import io.holdfast.client.EngineStatus;
import io.holdfast.client.HoldfastException;

/** Reports a move to another engine, and a load that has outgrown Ratis. The nodes decide both. */
final class EngineExamination {
    private final Findings findings;

    EngineExamination(Findings findings) {
        this.findings = findings;
    }

    void run(ClusterAdmin admin) {
        try {
            examine(admin.engine());
        } catch (HoldfastException e) {
            findings.warning("the engine could not be examined: " + e.getMessage(), "run holdfast cluster engine");
        }
    }

    void examine(EngineStatus status) {
        EngineFinding outgrown = status.outgrown();
        if (outgrown != null) {
            findings.warning(outgrown.problem(), outgrown.advice());
        } else if (status.left() == 0) {
            findings.fine("the partitions run on " + EngineText.name(status.engine()));
        }
        if (status.left() > 0) {
            findings.warning(EngineText.progress(status), "holdfast cluster engine shows the progress");
        }
        String move = "the move to " + EngineText.name(status.engine());
        for (EngineFinding cause : status.waitsFor()) {
            if (status.stuck()) {
                findings.problem(move + " is stuck: " + cause.problem(), cause.advice());
            } else {
                findings.warning(move + " waits: " + cause.problem(), cause.advice());
            }
        }
    }
}
