package io.holdfast.chaos.copies;

import io.holdfast.chaos.session.Device;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** MQTT's retained messages. */
final class RetainedPart implements Part {
    @Override
    public Set<String> components() {
        return Set.of("RetainedTable");
    }

    @Override
    public int weight() {
        return 3;
    }

    @Override
    public void change(Step step) throws IOException {
        String message = "state/" + step.below(4) + "=" + (step.oneIn(3) ? "" : step.unique("v"));
        step.say("retain", message);
        try (Device device = SessionPart.connect(step.source(), "sensor", 0)) {
            device.publish(1, true, List.of(message));
        }
    }

    @Override
    public void see(Site site, View view) {
        view.putAll(
                "retained messages",
                site.client().retained().list(">", "", 100).messages().stream()
                        .map(one -> one.path() + "=" + one.message().text()));
    }
}
