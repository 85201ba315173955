package histories;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs histories side by side, with restarts of the server between their parts. For the arguments, see comparison.sh. */
public final class Histories {
    private static final int RESTARTS = 2;
    private static final ExecutorService THREADS = Executors.newFixedThreadPool(8);

    private interface Part {
        void run(History history) throws Exception;
    }

    public static void main(String[] arguments) {
        int status = 1;
        try {
            run(
                    Long.parseLong(arguments[0]),
                    Integer.parseInt(arguments[1]),
                    Path.of(arguments[2]),
                    Path.of(arguments[3]));
            status = 0;
        } catch (Exception e) {
            e.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(status); // with all clients
        }
    }

    private static void run(long seed, int count, Path transcript, Path restart) throws Exception {
        List<History> histories = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            histories.add(new History(seed + i));
        }
        inEach(histories, History::takeSteps);
        for (int i = 0; i < RESTARTS; i++) {
            inEach(histories, History::awaitDecisions);
            Files.createFile(restart);
            while (Files.exists(restart)) {
                Thread.sleep(200);
            }
            inEach(histories, History::afterRestart);
            inEach(histories, History::takeSteps);
        }
        histories.forEach(History::answerQuestions);
        inEach(histories, History::finish);
        Files.write(
                transcript,
                histories.stream()
                        .flatMap(history -> history.results().stream())
                        .toList());
    }

    private static void inEach(List<History> histories, Part part) throws Exception {
        List<Callable<Void>> calls = new ArrayList<>();
        for (History history : histories) {
            calls.add(() -> {
                part.run(history);
                return null;
            });
        }
        for (Future<Void> done : THREADS.invokeAll(calls)) {
            done.get();
        }
    }
}
