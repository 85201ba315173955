package io.holdfast.chaos;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.io.Resources;
import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.GeneralCodingRules;
import io.holdfast.node.log.producer.TransactionSender;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.TopicSender;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Which room may see which. The poms fence the modules; this fences packages and third parties. */
class ArchitectureTest {
    /** They keep the state of a protocol, or check its permissions. */
    private static final DescribedPredicate<JavaClass> MODELS = resideInAnyPackage(
            "io.holdfast.protocols.kafka..",
            "io.holdfast.protocols.mqtt.retained..",
            "io.holdfast.protocols.mqtt.session..",
            "io.holdfast.protocols.pubsub.project..",
            "io.holdfast.protocols.queues..");

    /** They only translate. A new package of a protocol is one of them. */
    private static final DescribedPredicate<JavaClass> CODECS = resideInAnyPackage(
                    "io.holdfast.node.gateway.*..", "io.holdfast.protocols.*..")
            .and(not(MODELS));

    /**
     * What a codec sees of Holdfast besides its own classes: packages, and single classes that check each request or have no access to the
     * node. This list may only shrink.
     */
    private static final Set<String> SEEN_BY_CODECS = Set.of(
            "io.holdfast.v1",
            "io.holdfast.record",
            "io.holdfast.subject",
            "io.holdfast.node.gateway",
            "io.holdfast.protocols.kafka",
            "io.holdfast.protocols.pubsub.project",
            "io.holdfast.node.message",
            "io.holdfast.node.subject.router",
            "io.holdfast.protocols.mqtt.session",
            "io.holdfast.protocols.mqtt.session.client",
            "io.holdfast.node.config",
            "io.holdfast.consensus.FutureFailures",
            "io.holdfast.consensus.Refusal",
            "io.holdfast.consensus.Timer",
            "io.holdfast.consensus.WakeUps",
            "io.holdfast.node.subject.live.SubscriberBacklog",
            "io.holdfast.node.subject.live.LiveMessage",
            "io.holdfast.node.subject.live.LiveReceiver",
            "io.holdfast.node.log.BatchWriter",
            "io.holdfast.node.log.RecordConversion",
            "io.holdfast.node.peer.GrpcFutures",
            "io.holdfast.node.log.follow.LogFollower",
            "io.holdfast.node.request.ApiService",
            "io.holdfast.node.request.Bounds",
            "io.holdfast.node.request.Caller",
            "io.holdfast.node.request.GrpcDialect",
            "io.holdfast.node.request.Errors",
            "io.holdfast.node.request.Headers",
            "io.holdfast.node.request.LargeMessageLimiter",
            "io.holdfast.node.request.Operation",
            "io.holdfast.node.request.Page",
            "io.holdfast.node.request.Principal",
            "io.holdfast.node.request.ProjectEntries",
            "io.holdfast.node.request.RepeatedTask",
            "io.holdfast.node.request.RequestContext",
            "io.holdfast.node.request.RequestStream",
            "io.holdfast.node.request.ResponseStream",
            "io.holdfast.node.request.SubjectNames",
            "io.holdfast.node.request.UpdateMask");

    private static JavaClasses classes;

    @BeforeAll
    static void load() {
        // Names are enough: what is generated, and what others wrote, need not be read.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location ->
                        !location.contains("/io/holdfast/v1/") && !location.contains("/io/holdfast/internal/v1/"))
                .importPackages("io.holdfast");
    }

    /** Partitions, metadata and the node see {@code consensus.raft}, behind which another engine could be. */
    @Test
    void shouldKeepRatisInItsPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.holdfast.consensus.ratis..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(classes);
    }

    /** A node checks the members that these classes open when it starts. */
    @Test
    void shouldReachPrivatePartsOfLibrariesOnlyInGuardedPlaces() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(RatisMember|DeleteOnExitList|LibraryField)(\\$.*)?")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "a private member is opened",
                        access -> access.getName().matches("setAccessible|trySetAccessible|privateLookupIn")))
                .check(classes);
    }

    /** Only the start of a node chooses an engine, and gives it its settings and certificates. */
    @Test
    void shouldHideTheEnginesBehindOneInterface() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.holdfast.consensus.ratis..",
                        "io.holdfast.consensus.engine..",
                        "io.holdfast.node.config",
                        "io.holdfast.node.tls")
                .and()
                .doNotHaveFullyQualifiedName("io.holdfast.node.NodeGroups")
                .and()
                .doNotHaveFullyQualifiedName("io.holdfast.node.SharedEngine")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.holdfast.consensus.ratis..", "io.holdfast.consensus.engine..")
                .check(classes);
    }

    @Test
    void shouldKeepProtocolsApart() {
        slices().matching("io.holdfast.[node.gateway|protocols].(*)..")
                .should()
                .notDependOnEachOther()
                .check(classes);
        slices().matching("io.holdfast.protocols.rabbitmq.(amqp|stomp)..")
                .should()
                .notDependOnEachOther()
                .check(classes);
    }

    /** A codec only translates. It reaches the node through {@code GatewayContext} and its model, whose calls check each request. */
    @Test
    void shouldFenceCodecs() {
        checkFence(CODECS, SEEN_BY_CODECS);
    }

    @Test
    void shouldFenceModels() throws IOException {
        Set<String> seen = new TreeSet<>(Resources.readLines(Resources.getResource("seen-by-models.txt"), UTF_8));
        seen.removeIf(line -> line.startsWith("#"));
        checkFence(MODELS, seen);
    }

    private static void checkFence(DescribedPredicate<JavaClass> inside, Set<String> allowed) {
        Map<String, Set<String>> usersByEntry = new TreeMap<>();
        for (JavaClass type : classes.that(inside)) {
            type.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(target -> target.getName().startsWith("io.holdfast.") && !inside.test(target))
                    .map(target ->
                            allowed.contains(target.getPackageName()) ? target.getPackageName() : outermost(target))
                    .forEach(entry -> usersByEntry
                            .computeIfAbsent(entry, name -> new TreeSet<>())
                            .add(outermost(type)));
        }

        assertThat(Maps.filterKeys(usersByEntry, entry -> !allowed.contains(entry)))
                .as("classes beyond the fence, with their users")
                .isEmpty();
        assertThat(Sets.difference(allowed, usersByEntry.keySet()))
                .as("unused entries: remove them")
                .isEmpty();
    }

    /** Nodes have all permissions, and only the core proves who a caller is. */
    @Test
    void shouldLetNoGatewayChooseItsCaller() {
        noClasses()
                .that(CODECS)
                .should()
                .callMethod(RequestContext.class, "ofNode", int.class)
                .orShould()
                .callMethod(Caller.class, "proven", Principal.class)
                .orShould()
                .callConstructor(Caller.class, Principal.class, BooleanSupplier.class)
                .orShould()
                .callConstructor(Caller.class, Principal.class, BooleanSupplier.class, long.class)
                .check(classes);
    }

    /** They write with the permissions of the node, for the broker, which has checked those of its client. */
    @Test
    void shouldKeepUncheckedWritesFromGateways() {
        noClasses()
                .that(CODECS)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(TopicSender.class, TransactionSender.class)
                .check(classes);
    }

    private static String outermost(JavaClass type) {
        return type.getName().replaceFirst("\\$.*", "");
    }

    @Test
    void shouldUseOnlyTheCodecOfPulsarInItsGateway() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.holdfast.protocols.pulsar", "io.holdfast.chaos..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.pulsar..")
                .check(classes);
        noClasses()
                .that()
                .resideInAPackage("io.holdfast.protocols.pulsar")
                .should()
                .dependOnClassesThat(resideInAnyPackage("org.apache.pulsar..")
                        .and(not(resideInAnyPackage("org.apache.pulsar.common.api.proto"))))
                .because("a node has none of the libraries that the rest of pulsar-common needs")
                .check(classes);
    }

    @Test
    void shouldKeepKafkaInItsGateway() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.holdfast.node.gateway.kafka..")
                .and()
                .haveNameNotMatching("io\\.holdfast\\.chaos\\.workload\\.Kafka.*")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.kafka..")
                .check(classes);
    }

    /** The command line uses the formats too. */
    @Test
    void shouldKeepTheFormatsOfSchemasApart() {
        String formats = "io.holdfast.node.schema.format.";
        Map.of("org.apache.avro..", "avro..", "com.squareup.wire..", "protobuf..", "com.networknt..", "json..")
                .forEach((library, format) -> noClasses()
                        .that()
                        .resideOutsideOfPackage(formats + format)
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage(library)
                        .check(classes));
        noClasses()
                .that()
                .resideInAPackage(formats + ".")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.holdfast.node..", "io.holdfast.consensus..")
                        .and(not(resideInAnyPackage(formats + "."))))
                .check(classes);
    }

    @Test
    void shouldKeepRocksDbInStateTables() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.holdfast.storage.state..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(classes);
    }

    @Test
    void shouldKeepStorageFreeOfRaftGrpcAndProtos() {
        noClasses()
                .that()
                .resideInAnyPackage("io.holdfast.storage..", "io.holdfast.record..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "org.apache.ratis..",
                        "io.grpc..",
                        "com.google.protobuf..",
                        "io.holdfast.v1..",
                        "io.holdfast.internal..")
                .check(classes);
    }

    @Test
    void shouldKeepClientsApartFromNodes() {
        noClasses()
                .that()
                .resideInAPackage("io.holdfast.client..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.holdfast.protocols..",
                        "io.holdfast.node..",
                        "io.holdfast.consensus..",
                        "io.holdfast.storage..",
                        "io.holdfast.internal..")
                .check(classes);
    }

    /** Applications do not see the protocol, so it can change without them. */
    @Test
    void shouldKeepTheProtocolOutOfThePublicSignaturesOfTheClient() {
        List<String> mentions = new ArrayList<>();
        for (JavaClass type : classes) {
            if (type.getPackageName().equals("io.holdfast.client") && isPublic(type)) {
                type.getCodeUnits().stream()
                        .filter(unit -> unit.getModifiers().contains(JavaModifier.PUBLIC))
                        .filter(unit -> Stream.concat(
                                        unit.getReturnType().getAllInvolvedRawTypes().stream(),
                                        unit.getParameterTypes().stream()
                                                .flatMap(one -> one.getAllInvolvedRawTypes().stream()))
                                .anyMatch(ArchitectureTest::isOfTheProtocol))
                        .forEach(unit -> mentions.add(unit.getFullName()));
            }
        }
        assertThat(mentions).isEmpty();
        noClasses()
                .that()
                .resideOutsideOfPackages("io.holdfast.client..", "io.holdfast.chaos..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.holdfast.client.grpc..")
                .check(classes);
    }

    private static boolean isPublic(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(ArchitectureTest::isPublic).orElse(true);
    }

    private static boolean isOfTheProtocol(JavaClass type) {
        return Stream.of("com.google.", "io.grpc.", "io.holdfast.v1.", "io.holdfast.client.grpc.")
                .anyMatch(type.getBaseComponentType().getName()::startsWith);
    }

    @Test
    void shouldWalkDownOnly() {
        noClasses()
                .that()
                .resideInAPackage("io.holdfast.consensus..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.holdfast.protocols..", "io.holdfast.node..", "io.holdfast.cli..", "io.holdfast.client..")
                .check(classes);
        noClasses()
                .that()
                .resideInAnyPackage("io.holdfast.node..", "io.holdfast.protocols..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.holdfast.cli..", "io.holdfast.client..")
                .check(classes);
        noClasses()
                .that()
                .resideOutsideOfPackages("io.holdfast.protocols..", "io.holdfast.node.gateway.kafka..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.holdfast.protocols..", "io.holdfast.node.gateway.kafka..")
                .check(classes);
    }

    /** The state that features keep in partitions: none knows another one, or the partition. So a feature can come and go alone. */
    @Test
    void shouldKeepComponentsOfPartitionsApart() {
        List<String> components = List.of("producer", "dedup", "schedule", "queue", "consumer", "relay");
        for (String component : components) {
            noClasses()
                    .that()
                    .resideInAPackage("io.holdfast.consensus." + component + "..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Stream.concat(Stream.of("partition", "proposal"), components.stream())
                            .filter(other -> !other.equals(component))
                            .map(other -> "io.holdfast.consensus." + other + "..")
                            .toArray(String[]::new))
                    .check(classes);
        }
    }

    /** A package of the node sees only packages that are named after it here. */
    @Test
    void shouldKeepTheOrderOfPackagesInTheNode() {
        List<String> order = List.of(
                "gateway",
                "schema",
                "subject.service",
                "subject.router",
                "subject.live",
                "monitor",
                "backup",
                "compaction",
                "scrub",
                "tier",
                "stream",
                "retention",
                "queue",
                "consumer",
                "schedule",
                "admin",
                "thinclient",
                "log",
                "deletion",
                "transaction",
                "security",
                "server",
                "message",
                "request",
                "connection",
                "response",
                "health",
                "placement",
                "replica",
                "upgrade",
                "metadata",
                "peer",
                "tls",
                "task",
                "config");
        checkOrder("io.holdfast.node.", order);
        classes()
                .that()
                .resideInAPackage("io.holdfast.node.*..")
                .should()
                .resideInAnyPackage(order.stream()
                        .map(name -> "io.holdfast.node." + name + "..")
                        .toArray(String[]::new))
                .because("each package of the node has a place in the order")
                .check(classes);
    }

    @Test
    void shouldKeepTheOrderOfPackagesInTheModels() {
        checkOrder(
                "io.holdfast.",
                List.of(
                        "node.gateway",
                        "protocols.mqtt.session",
                        "protocols.mqtt.retained",
                        "protocols.queues.relay",
                        "protocols.queues.channel",
                        "protocols.queues.temporary",
                        "protocols.queues.exchange"));
    }

    private static void checkOrder(String prefix, List<String> order) {
        for (int i = 1; i < order.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage(prefix + order.get(i) + "..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(order.subList(0, i).stream()
                            .map(name -> prefix + name + "..")
                            .toArray(String[]::new))
                    .check(classes);
        }
    }

    /** Otherwise the tests of fixtures would depend on the present date. */
    @Test
    void shouldReadTheTimeOfDayFromOneClock() {
        Set<String> systemClocks = Set.of("java.lang.System.currentTimeMillis()", "java.time.Instant.now()");
        noClasses()
                .that()
                .resideInAnyPackage("io.holdfast.consensus..", "io.holdfast.node..", "io.holdfast.protocols..")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "the clock of the system is read instead of WallClock",
                        access -> systemClocks.contains(access.getTarget().getFullName())))
                .check(classes);
    }

    /** Guava's method can split a surrogate pair. */
    @Test
    void shouldCutTextsWithTruncation() {
        noClasses()
                .should()
                .callMethod(Ascii.class, "truncate", CharSequence.class, int.class, String.class)
                .check(classes);
    }

    /** A PrintStream hides that a disk is full or a pipe closed. */
    @Test
    void shouldPrintThroughOutput() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.holdfast.cli.Output")
                .should(GeneralCodingRules.ACCESS_STANDARD_STREAMS)
                .check(classes);
    }

    @Test
    void shouldHaveNoCyclesBetweenPackages() {
        slices().matching("io.holdfast.(storage|consensus|node|protocols).(**)")
                .should()
                .beFreeOfCycles()
                .check(classes);
    }
}
