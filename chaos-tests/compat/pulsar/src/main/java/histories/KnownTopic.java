package histories;

import java.util.*;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.MessageId;

/** What a history has done to a topic since its creation. */
final class KnownTopic {
    /** A message that a producer has sent. */
    record Sent(String partition, String value) {}

    final String name;
    final List<Sent> sent = new ArrayList<>();
    final Map<String, MessageId> producerIds = new HashMap<>();
    final Map<String, MessageId> consumerIds = new HashMap<>();
    final SortedSet<String> subscriptions = new TreeSet<>();

    /** 0 for a topic that is not partitioned. */
    int count;

    KnownTopic(String name, int count) {
        this.name = name;
        this.count = count;
    }

    List<String> partitions() {
        return count == 0
                ? List.of(name)
                : IntStream.range(0, count)
                        .mapToObj(i -> name + "-partition-" + i)
                        .toList();
    }

    String adminPath() {
        return count == 0 ? name : name + "/partitions";
    }
}
