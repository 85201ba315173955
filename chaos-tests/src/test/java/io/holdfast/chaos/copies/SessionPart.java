package io.holdfast.chaos.copies;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.session.Device;
import io.holdfast.client.SessionAdmin;
import io.holdfast.client.SessionFilter;
import io.holdfast.client.SessionStatus;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Stored MQTT sessions. The part remembers the messages that wait for each. */
final class SessionPart implements Part {
    private static final int KEPT_SECONDS = (int) Duration.ofDays(20).toSeconds();
    private static final String HOME = Site.PRIVATE + "news";

    /** Only the second has a home of its own, which keeps a message only for the sessions. */
    private static final List<String> NAMES = List.of("weather", "news");

    private final Map<String, Session> sessions = new TreeMap<>();

    private record Session(String name, List<String> waiting) {}

    @Override
    public Set<String> components() {
        return Set.of("SessionTable");
    }

    @Override
    public int weight() {
        return 7;
    }

    @Override
    public void change(Step step) throws IOException {
        Site site = step.source();
        if (step.client().topics().list(HOME).isEmpty()) {
            createHome(step);
        }
        if (sessions.size() < 3 && step.oneIn(2)) {
            String id = step.unique("display-");
            String name = step.pick(NAMES);
            step.say("subscribe", id, "to", name);
            try (Device device = connect(site, id, KEPT_SECONDS)) {
                device.subscribe(name, 1 + step.below(2));
                device.leave();
            }
            sessions.put(id, new Session(name, new ArrayList<>()));
            return;
        }
        String id = step.pick(sessions.keySet());
        switch (step.below(8)) {
            case 0 -> {
                step.say("delete", id);
                step.client().sessions().delete(id);
                sessions.remove(id);
            }
            case 1, 2 -> {
                step.say("resume", id);
                resume(site, id);
            }
            default -> {
                step.say("publish for", id);
                publish(site, sessions.get(id).name, step.unique("v"));
            }
        }
    }

    private static void createHome(Step step) {
        TopicConfig.Builder home = TopicConfig.builder().subjects("news");
        if (step.oneIn(2)) {
            home.stream(
                    StreamConfig.builder().settled(SettledRetention.INTEREST).build());
        } else {
            home.retainFor(ClockPart.AGE).protectUnsettled(true);
        }
        step.say("create", HOME, home.build());
        step.client().topics().create(HOME, home.build());
    }

    static Device connect(Site site, String id, int expirySeconds) throws IOException {
        return new Device(site.cluster().mqttAddress(Site.ENTRY_NODE), Device.named(id, expirySeconds)).accepted();
    }

    private void publish(Site site, String name, String value) throws IOException {
        try (Device device = connect(site, "editor", 0)) {
            device.publish(1, name + "=" + value);
        }
        sessions.values().stream()
                .filter(session -> session.name.equals(name))
                .forEach(session -> session.waiting.add(name + "=" + value));
    }

    private void resume(Site site, String id) throws IOException {
        List<String> waiting = sessions.get(id).waiting;
        try (Device device = connect(site, id, KEPT_SECONDS)) {
            for (String message : waiting) {
                assertThat(device.take(1))
                        .as("%s, which awaits %s", id, waiting)
                        .containsExactly(message);
            }
            device.leave();
        }
        waiting.clear();
    }

    @Override
    public void see(Site site, View view) {
        SessionAdmin admin = site.client().sessions();
        for (SessionStatus one : admin.list(SessionFilter.ALL, "", 100).sessions()) {
            view.put(
                    "session " + one.clientId(),
                    one.expiry() + " " + admin.describe(one.clientId()).subscriptions());
        }
    }

    /** A last message shows that nothing else comes before it. */
    @Override
    public void use(Site copy) throws IOException {
        for (String name : NAMES) {
            publish(copy, name, "last");
        }
        for (String id : sessions.keySet()) {
            resume(copy, id);
        }
    }
}
