package programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;
import org.apache.pulsar.client.api.PulsarClient;

/** Runs the cases of Pulsar's client for Java, and writes what each has observed to the file that the argument names. */
public final class Cases {
    private interface Case {
        Object run(Topic topic) throws Exception;
    }

    private Cases() {}

    public static void main(String[] arguments) throws Exception {
        PulsarClient client =
                PulsarClient.builder().serviceUrl("pulsar://127.0.0.1:6650").build();
        ExecutorService threads = Executors.newFixedThreadPool(8);
        Map<String, Future<Object>> results = new LinkedHashMap<>();
        all().forEach((name, body) ->
                results.put(name, threads.submit(() -> body.run(new Topic(client, name.replace(' ', '-'))))));
        List<String> lines = new ArrayList<>();
        for (var result : results.entrySet()) {
            try {
                lines.add(result.getKey() + ": " + result.getValue().get(90, TimeUnit.SECONDS));
            } catch (ExecutionException | TimeoutException e) {
                e.printStackTrace();
                lines.add(result.getKey() + ": " + e);
            }
            Files.write(Path.of(arguments[0]), lines);
        }
        System.exit(0);
    }

    private static Map<String, Case> all() {
        Map<String, Case> cases = new LinkedHashMap<>();
        cases.put("fields", Producers::fields);
        cases.put("compressions", Producers::compressions);
        cases.put("large messages", Producers::largeMessages);
        cases.put("delay", Producers::delay);
        cases.put("equal producer names", Producers::equalProducerNames);
        cases.put("deduplication", Producers::deduplication);
        cases.put("partitions", Producers::partitions);
        cases.put("deletion", Producers::deletion);
        cases.put("schemas", Producers::schemas);
        cases.put("exclusive", Consumers::exclusive);
        cases.put("failover", Consumers::failover);
        cases.put("shared", Consumers::shared);
        cases.put("key shared", Consumers::keyShared);
        cases.put("acknowledgements", Consumers::acknowledgements);
        cases.put("redelivery of all", Consumers::redeliveryOfAll);
        cases.put("acknowledgement timeout", Consumers::acknowledgementTimeout);
        cases.put("retry and dead letter", Consumers::retryAndDeadLetter);
        cases.put("seek", Consumers::seek);
        cases.put("unsubscribe", Consumers::unsubscribe);
        cases.put("pattern", Consumers::pattern);
        cases.put("readers", Consumers::readers);
        cases.put("table view", Consumers::tableView);
        cases.put("3077 late first receive", Reports::lateFirstReceive);
        cases.put("4643 numbers in batch", Reports::numbersInBatch);
        cases.put("5476 numbers repeat before flush", Reports::numbersRepeatBeforeFlush);
        cases.put("5969 one failure in batch", Reports::oneFailureInBatch);
        cases.put("6273 old and new numbers", Reports::oldAndNewNumbers);
        cases.put("7796 seek past the end", Reports::seekPastTheEnd);
        cases.put("8722 count after restart", Reports::countAfterRestart);
        cases.put("10671 read right after seek", Reports::readRightAfterSeek);
        cases.put("23501 inclusive seek to now", Reports::inclusiveSeekToNow);
        cases.put("23917 seek before first read", Reports::seekBeforeFirstRead);
        return cases;
    }
}
