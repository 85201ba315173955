package programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs cases concurrently, because they mostly wait, and writes what each has observed. */
public final class Cases {
    public interface Case {
        Object run(Topic topic) throws Exception;
    }

    private final String prefix;
    private final Path output;
    private final Map<String, Future<Object>> results = new LinkedHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** The arguments are a prefix for the names of topics, and the file for the results. */
    public Cases(String[] arguments) {
        prefix = arguments[0];
        output = Path.of(arguments[1]);
    }

    public void start(String name, Case body) throws InterruptedException {
        results.put(name, threads.submit(() -> body.run(new Topic(prefix + "_" + name.replace(' ', '-')))));
        Thread.sleep(
                1000); // clients wait only 3 s for an answer, and starting dozens at once takes a small machine longer
    }

    /** Ends the process, with all its clients. */
    public void finish() throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (Map.Entry<String, Future<Object>> result : results.entrySet()) {
            try {
                lines.add(result.getKey() + ": " + result.getValue().get(5, TimeUnit.MINUTES));
            } catch (ExecutionException | TimeoutException e) {
                e.printStackTrace();
                lines.add(result.getKey() + ": " + e);
            }
        }
        Files.write(output, lines);
        Runtime.getRuntime().halt(0);
    }
}
