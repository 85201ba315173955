package io.holdfast.protocols.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.holdfast.node.gateway.NamePattern;
import io.holdfast.protocols.pulsar.PulsarTopics.Listed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandWatchTopicList;
import org.apache.pulsar.common.api.proto.CommandWatchTopicListClose;
import org.jspecify.annotations.Nullable;

/**
 * Tells the pattern consumers of one connection about new and deleted topics. Otherwise they would look once a minute, and skip what a new
 * topic gets until then. On the event loop; patterns are matched on the executor.
 */
final class TopicWatchers {
    static final int COUNT_MAX = 10_000;

    private static final int PATTERN_CHARACTER_BYTES = 64;
    private static final int TOPIC_BYTES = 128;
    private static final String SCHEME = "persistent://";

    private final PulsarSession session;
    private final Map<Long, Watcher> byId = new HashMap<>();
    private @Nullable Runnable endWatch;

    TopicWatchers(PulsarSession session) {
        this.session = session;
    }

    void addTo(CommandTable commands) {
        commands.addRequest(
                BaseCommand.Type.WATCH_TOPIC_LIST,
                BaseCommand::getWatchTopicList,
                CommandWatchTopicList::getRequestId,
                this::watch);
        commands.addRequest(
                BaseCommand.Type.WATCH_TOPIC_LIST_CLOSE,
                BaseCommand::getWatchTopicListClose,
                CommandWatchTopicListClose::getRequestId,
                request -> {
                    remove(request.getWatcherId());
                    return CompletableFuture.completedFuture(PulsarFrame.success(request.getRequestId()));
                });
        session.onClose(() -> List.copyOf(byId.keySet()).forEach(this::remove));
    }

    /** A client repeats its request to compare its topics. A list can be large, so a connection gets one at a time. */
    private CompletableFuture<BaseCommand> watch(CommandWatchTopicList request) {
        remove(request.getWatcherId());
        if (byId.size() >= COUNT_MAX) {
            throw PulsarError.notAllowed("watch at most " + COUNT_MAX + " patterns on one connection");
        }
        Watcher watcher = new Watcher(request);
        byId.put(watcher.id, watcher);
        if (endWatch == null) {
            endWatch = session.gateway()
                    .core
                    .catalog()
                    .watchTopics(() ->
                            session.connection().execute(() -> byId.values().forEach(Watcher::changed)));
        }
        CompletableFuture<BaseCommand> answer = watcher.start(request);
        session.connection().pauseUntil(answer);
        return answer;
    }

    private void remove(long id) {
        Watcher watcher = byId.remove(id);
        if (watcher != null) {
            session.connection().socket().releaseMemory(watcher.bytes);
        }
        if (byId.isEmpty() && endWatch != null) {
            endWatch.run();
            endWatch = null;
        }
    }

    private static List<String> names(Set<Listed> topics) {
        return topics.stream().map(topic -> topic.name().toString()).sorted().toList();
    }

    /** As the client computes it for its own topics. */
    private static String hash(Set<Listed> topics) {
        return Hashing.crc32c()
                .hashString(String.join(",", names(topics)), UTF_8)
                .toString();
    }

    private final class Watcher {
        final long id;
        long bytes;

        private final String namespace;
        private final NamePattern pattern;
        private Set<Listed> told = Set.of();
        private boolean isBusy = true;
        private boolean hasChanged;

        Watcher(CommandWatchTopicList request) {
            id = request.getWatcherId();
            namespace = request.getNamespace();
            pattern = new NamePattern(request.getTopicsPattern().replace(SCHEME, ""));
        }

        CompletableFuture<BaseCommand> start(CommandWatchTopicList request) {
            CompletableFuture<BaseCommand> answer = match(
                            session.gateway().core.catalog().refreshed())
                    .thenApply(topics -> {
                        remember(topics);
                        BaseCommand success = PulsarFrame.of(BaseCommand.Type.WATCH_TOPIC_LIST_SUCCESS);
                        String hash = hash(topics);
                        boolean isKnown = request.hasTopicsHash()
                                && request.getTopicsHash().equals(hash);
                        success.setWatchTopicListSuccess()
                                .setRequestId(request.getRequestId())
                                .setWatcherId(id)
                                .setTopicsHash(hash)
                                .addAllTopics(isKnown ? List.of() : names(topics));
                        return success;
                    });
            continueAfter(answer);
            return answer;
        }

        void changed() {
            hasChanged = isBusy;
            if (!isBusy) {
                isBusy = true;
                continueAfter(match(session.connection().output().whenRoom()).thenAccept(this::update));
            }
        }

        /** After a failure, the client's regular comparison starts a new watcher. */
        private void continueAfter(CompletableFuture<?> step) {
            step.whenCompleteAsync(
                    (ok, failure) -> {
                        isBusy = false;
                        if (isOpen() && failure != null) {
                            remove(id);
                        } else if (isOpen() && hasChanged) {
                            changed();
                        }
                    },
                    session.connection().loop());
        }

        /** Completes on the event loop. */
        private CompletableFuture<Set<Listed>> match(CompletableFuture<?> ready) {
            return ready.thenApplyAsync(
                            ok -> session.gateway()
                                    .topics
                                    .known(
                                            session.context(),
                                            namespace,
                                            name -> pattern.matches(namespace + "/" + name.local()))
                                    .collect(Collectors.toSet()),
                            session.gateway().core.executor())
                    .thenApplyAsync(topics -> topics, session.connection().loop());
        }

        /** A topic that was created again is both deleted and new. */
        private void update(Set<Listed> topics) {
            if (isOpen() && !topics.equals(told)) {
                BaseCommand update = PulsarFrame.of(BaseCommand.Type.WATCH_TOPIC_UPDATE);
                update.setWatchTopicUpdate()
                        .setWatcherId(id)
                        .setTopicsHash(hash(topics))
                        .addAllDeletedTopics(names(Sets.difference(told, topics)))
                        .addAllNewTopics(names(Sets.difference(topics, told)));
                remember(topics);
                session.connection().output().delivery(ByteString.copyFrom(PulsarFrame.encode(update)));
            }
        }

        private void remember(Set<Listed> topics) {
            if (isOpen()) {
                told = topics;
                session.connection().socket().releaseMemory(bytes);
                bytes = (long) PATTERN_CHARACTER_BYTES * pattern.length()
                        + namespace.length()
                        + topics.stream()
                                .mapToLong(topic ->
                                        TOPIC_BYTES + topic.name().local().length())
                                .sum();
                session.connection().socket().takeMemory(bytes);
            }
        }

        private boolean isOpen() {
            return equals(byId.get(id));
        }
    }
}
