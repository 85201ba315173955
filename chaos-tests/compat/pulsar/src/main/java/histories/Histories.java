package histories;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;

/** Runs histories side by side, and writes their results. See compare_histories in comparison.sh for the arguments. */
public final class Histories {
    private static final int RESTARTS = 2;
    private static final int STEPS_BETWEEN_RESTARTS = 20;

    private Histories() {}

    public static void main(String[] arguments) throws Exception {
        long first = Long.parseLong(arguments[0]);
        int count = Integer.parseInt(arguments[1]);
        List<History> histories = new ArrayList<>();
        int status = 1;
        try {
            for (int i = 0; i < count; i++) {
                histories.add(new History(first + i));
            }
            for (int round = 0; round <= RESTARTS; round++) {
                if (round > 0) {
                    runAll(histories, History::beforeRestart);
                    restart(Path.of(arguments[3]));
                    runAll(histories, History::afterRestart);
                }
                runAll(histories, history -> history.run(STEPS_BETWEEN_RESTARTS));
            }
            runAll(histories, History::finish);
            status = 0;
        } catch (Exception e) {
            e.printStackTrace();
        }
        Files.write(
                Path.of(arguments[2]),
                histories.stream()
                        .flatMap(history -> history.results().stream())
                        .toList());
        System.exit(status);
    }

    private static void runAll(List<History> histories, java.util.function.Consumer<History> part) throws Exception {
        CompletableFuture.allOf(histories.stream()
                        .map(history -> CompletableFuture.runAsync(
                                () -> part.accept(history), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .get(20, MINUTES);
    }

    private static void restart(Path request) throws Exception {
        Files.createFile(request);
        while (Files.exists(request)) {
            SECONDS.sleep(1);
        }
    }
}
