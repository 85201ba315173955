package io.holdfast.bench.peer;

import io.holdfast.bench.peer.Rounds.Sample;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The load of bench/cold.sh on a new cluster. Arguments are KEY=VALUE: servers, and those of {@link Rounds}. With 0 rounds, it stays cold. */
final class ColdLoad {
    static final String FIGURE = "jobs of a cluster";
    private static final Duration FIRST = Duration.ofSeconds(40);

    private ColdLoad() {}

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        Rounds.exitOnFailure();
        Rounds rounds = new Rounds(given);
        JobLoad jobs = new JobLoad(given.get("servers"));
        Rounds.Load<Sample> load =
                (name, time) -> rounds.measure(() -> jobs.run(time).getTotalCount());
        Sample first = load.run("new", FIRST);
        System.out.printf(Locale.ROOT, "%,.0f jobs/s in the first %d s%n", first.perSecond(), FIRST.toSeconds());
        Figures.add(FIGURE, "new", first.perSecond());
        if (!given.get("rounds").equals("0")) {
            rounds.compare(FIGURE, List.of("warm"), load);
        }
        System.exit(0);
    }
}
