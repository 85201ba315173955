package io.holdfast.chaos.gateway;

import static io.holdfast.client.Permission.Action.ALTER;
import static io.holdfast.client.Permission.Action.CONSUME;
import static io.holdfast.client.Permission.Action.CREATE;
import static io.holdfast.client.Permission.Action.DELETE;
import static io.holdfast.client.Permission.Action.DESCRIBE;
import static io.holdfast.client.Permission.Action.PUBLISH;

import io.holdfast.client.Permission;
import io.holdfast.client.Permission.Action;
import io.holdfast.client.Permission.ResourceType;
import io.holdfast.client.TransactionStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** The table of operations: what each needs, how the audit log names it, and what it returns or stores. It is the same for all protocols. */
final class Operations {
    private static final Duration HOUR = Duration.ofHours(1);

    /** A permission for the resources of a {@link Scene}. */
    record Need(Action action, ResourceType type) {
        Permission of(String user, String name) {
            String resource = switch (type) {
                case CLUSTER -> "";
                case EXCHANGE, QUEUE -> "/" + name;
                default -> name;
            };
            return new Permission(user, action, type, resource);
        }

        /** As the audit log has it. */
        String text(String name) {
            return (action
                            + (type == ResourceType.PRODUCER ? " as " : " ")
                            + (type == ResourceType.CLUSTER ? "the cluster" : type + " '" + name + "'"))
                    .toLowerCase(Locale.ROOT);
        }

        boolean isAdministrative() {
            return action == CREATE || action == ALTER || action == DELETE;
        }
    }

    /**
     * @param call its name in the audit log
     * @param run returns the result: the answer, or what is stored afterwards
     * @param stored what a refused request must leave as it is
     */
    record Row(
            String what,
            String call,
            List<Need> needs,
            Consumer<Scene> given,
            BiFunction<Gateway, Scene, Object> run,
            Function<Scene, Object> stored,
            Object result) {}

    private Operations() {}

    static List<Row> all() {
        return List.of(
                change(
                        "create a topic",
                        "CreateTopic",
                        topic(CREATE),
                        scene -> {},
                        (by, scene) -> by.createTopic(scene.name, 2),
                        Scene::partitionCounts,
                        List.of(2)),
                question(
                        "describe a topic",
                        "GetTopic",
                        topic(DESCRIBE),
                        Scene::createTopic,
                        (by, scene) -> by.partitions(scene.name),
                        1),
                change(
                        "add partitions",
                        "UpdateTopic",
                        topic(ALTER),
                        Scene::createTopic,
                        (by, scene) -> by.growTopic(scene.name, 2),
                        Scene::partitionCounts,
                        List.of(2)),
                change(
                        "change the retention",
                        "UpdateTopic",
                        topic(ALTER),
                        Scene::createTopic,
                        (by, scene) -> by.retainFor(scene.name, HOUR),
                        scene -> String.valueOf(
                                scene.client.topics().get(scene.name).config().retainFor()),
                        HOUR.toString()),
                change(
                        "trim",
                        "TrimTopic",
                        topic(DELETE),
                        Scene::createTopic,
                        (by, scene) -> by.trim(scene.name, 1),
                        Scene::values,
                        List.of("b")),
                change(
                        "delete a topic",
                        "DeleteTopic",
                        topic(DELETE),
                        Scene::createTopic,
                        (by, scene) -> by.deleteTopic(scene.name),
                        Scene::partitionCounts,
                        List.of()),
                change(
                        "publish",
                        "Publish",
                        topic(PUBLISH),
                        Scene::createTopic,
                        (by, scene) -> by.publish(scene.name, "c"),
                        Scene::values,
                        List.of("a", "b", "c")),
                question(
                        "read",
                        "Read",
                        topic(CONSUME),
                        Scene::createTopic,
                        (by, scene) -> by.read(scene.name),
                        List.of("a", "b")),
                question(
                        "look up an offset",
                        "LookupOffsets",
                        topic(DESCRIBE),
                        Scene::createTopic,
                        (by, scene) -> by.endOffset(scene.name),
                        2L),
                change(
                        "join a group",
                        "Heartbeat",
                        member(),
                        Scene::createGroup,
                        (by, scene) -> Patience.await(() -> by.join(scene.name, scene.name)),
                        scene -> scene.client
                                .consumerGroups()
                                .describe(scene.name)
                                .members()
                                .size(),
                        1),
                change(
                        "commit",
                        "CommitOffsets",
                        member(),
                        Scene::createMember,
                        (by, scene) -> by.commit(scene.member(), 2),
                        scene -> scene.client
                                .consumerGroups()
                                .describe(scene.name)
                                .partitions()
                                .get(0)
                                .committed(),
                        2L),
                question(
                        "see a committed offset",
                        "DescribeConsumerGroup",
                        group(DESCRIBE),
                        Scene::createGroup,
                        (by, scene) -> by.committed(scene.name, scene.name),
                        1L),
                change(
                        "delete a group",
                        "DeleteConsumerGroup",
                        group(DELETE),
                        Scene::createGroup,
                        (by, scene) -> by.deleteGroup(scene.name),
                        scene -> scene.client.consumerGroups().list().stream()
                                .anyMatch(group -> group.name().equals(scene.name)),
                        false),
                question(
                        "lease records",
                        "Poll",
                        member(),
                        Scene::createQueue,
                        (by, scene) -> by.lease(scene.name, scene.name),
                        List.of("a", "b")),
                question(
                        "describe a queue group",
                        "DescribeQueueGroup",
                        List.of(new Need(DESCRIBE, ResourceType.GROUP), new Need(DESCRIBE, ResourceType.TOPIC)),
                        Scene::createQueue,
                        (by, scene) -> by.floor(scene.name, scene.name),
                        0L),
                change(
                        "seek a queue group",
                        "SeekQueueGroup",
                        moving(ALTER),
                        Scene::createQueue,
                        (by, scene) -> by.seekQueue(scene.name, scene.name, 1),
                        scene -> scene.client
                                .queueGroups()
                                .describe(scene.name, scene.name)
                                .partitions()
                                .get(0)
                                .floor(),
                        1L),
                change(
                        "delete a queue group",
                        "DeleteQueueGroup",
                        moving(DELETE),
                        Scene::createQueue,
                        (by, scene) -> by.deleteQueue(scene.name, scene.name),
                        scene -> scene.client.queueGroups().list(scene.name).size(),
                        0),
                change(
                        "take over a transactional id",
                        "OpenTransactionalId",
                        producer(PUBLISH),
                        Scene::createTransaction,
                        (by, scene) -> by.openTransactionalId(scene.name),
                        Scene::valuesAfterTransaction,
                        List.of("a", "b")),
                change(
                        "publish in a transaction",
                        "Publish",
                        List.of(new Need(PUBLISH, ResourceType.TOPIC), new Need(PUBLISH, ResourceType.PRODUCER)),
                        Scene::createTransactionalId,
                        (by, scene) -> by.publishIn(scene.transaction(), scene.name, "c"),
                        scene -> scene.transactionStatus().state(),
                        TransactionStatus.State.OPEN),
                change(
                        "commit a transaction",
                        "CommitTransaction",
                        producer(PUBLISH),
                        Scene::createTransaction,
                        (by, scene) -> by.commitTransaction(scene.transaction()),
                        Scene::valuesAfterTransaction,
                        List.of("a", "b", "c")),
                change(
                        "abort a transaction",
                        "AbortTransaction",
                        producer(PUBLISH),
                        Scene::createTransaction,
                        (by, scene) -> by.abortTransaction(scene.transaction()),
                        Scene::valuesAfterTransaction,
                        List.of("a", "b")),
                question(
                        "describe a transaction",
                        "DescribeTransaction",
                        producer(DESCRIBE),
                        Scene::createTransaction,
                        (by, scene) -> by.hasOpenTransaction(scene.name),
                        true),
                change(
                        "set a password",
                        "UpdateUser",
                        cluster(),
                        Scene::createUser,
                        (by, scene) -> by.setPassword(scene.name, Login.PASSWORD),
                        scene -> scene.user().hasPassword(),
                        true),
                change(
                        "set a limit",
                        "UpdateUser",
                        cluster(),
                        Scene::createUser,
                        (by, scene) -> by.limitPublishRate(scene.name, 1_000),
                        scene -> scene.user().limits().publishBytesPerSecond(),
                        1_000L),
                change(
                        "grant",
                        "GrantPermissions",
                        cluster(),
                        Scene::createUser,
                        (by, scene) -> by.grantConsume(scene.name, scene.name),
                        Operations::permitted,
                        List.of(CONSUME)),
                change(
                        "revoke",
                        "RevokePermissions",
                        cluster(),
                        Scene::createConsumer,
                        (by, scene) -> by.revokeConsume(scene.name, scene.name),
                        Operations::permitted,
                        List.of()));
    }

    private static Row change(
            String what,
            String call,
            List<Need> needs,
            Consumer<Scene> given,
            BiConsumer<Gateway, Scene> run,
            Function<Scene, Object> stored,
            Object result) {
        BiFunction<Gateway, Scene, Object> storing = (by, scene) -> {
            run.accept(by, scene);
            return stored.apply(scene);
        };
        return new Row(what, call, needs, given, storing, stored, result);
    }

    private static Row question(
            String what,
            String call,
            List<Need> needs,
            Consumer<Scene> given,
            BiFunction<Gateway, Scene, Object> ask,
            Object answer) {
        return new Row(what, call, needs, given, ask, Scene::values, answer);
    }

    private static List<Need> topic(Action action) {
        return List.of(new Need(action, ResourceType.TOPIC));
    }

    private static List<Need> group(Action action) {
        return List.of(new Need(action, ResourceType.GROUP));
    }

    private static List<Need> producer(Action action) {
        return List.of(new Need(action, ResourceType.PRODUCER));
    }

    private static List<Need> member() {
        return List.of(new Need(CONSUME, ResourceType.TOPIC), new Need(CONSUME, ResourceType.GROUP));
    }

    private static List<Need> moving(Action action) {
        return List.of(new Need(action, ResourceType.GROUP), new Need(CONSUME, ResourceType.TOPIC));
    }

    private static List<Need> cluster() {
        return List.of(new Need(ALTER, ResourceType.CLUSTER));
    }

    private static List<Action> permitted(Scene scene) {
        return scene.client.security().permissions(scene.name).stream()
                .map(Permission::action)
                .toList();
    }
}
