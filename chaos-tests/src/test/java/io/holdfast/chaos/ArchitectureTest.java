package io.holdfast.chaos;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.GeneralCodingRules;
import io.holdfast.node.request.Caller;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.TopicSender;
import io.holdfast.node.subject.router.TransactionSender;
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
    private static final String GATEWAYS = "io.holdfast.node.gateway.";

    /** What a gateway sees of Holdfast besides its own classes: packages, and single classes that check each request or have no access to the node. */
    private static final Set<String> SEEN_BY_GATEWAYS = Set.of(
            "io.holdfast.v1",
            "io.holdfast.record",
            "io.holdfast.record.text",
            "io.holdfast.subject",
            "io.holdfast.node.gateway",
            "io.holdfast.protocols.rabbitmq.channel",
            "io.holdfast.node.message",
            "io.holdfast.node.subject.router",
            "io.holdfast.protocols.mqtt.session",
            "io.holdfast.protocols.mqtt.session.client",
            "io.holdfast.node.config",
            "io.holdfast.consensus.FutureFailures",
            "io.holdfast.consensus.Refusal",
            "io.holdfast.consensus.Timer",
            "io.holdfast.consensus.WakeUps",
            "io.holdfast.consensus.metadata.FeatureLevel",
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
            "io.holdfast.node.request.StreamOperation",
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
    void shouldKeepGatewaysApart() {
        slices().matching("io.holdfast.node.gateway.(*)..")
                .should()
                .notDependOnEachOther()
                .check(classes);
    }

    /** A gateway only translates. It reaches the node through {@code GatewayContext}, whose calls check each request. */
    @Test
    void shouldFenceGateways() {
        Map<String, Set<String>> reaching = new TreeMap<>();
        for (JavaClass type : classes) {
            if (type.getPackageName().startsWith(GATEWAYS)) {
                type.getDirectDependenciesFromSelf().stream()
                        .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                        .filter(target -> !isSeenByGateways(target))
                        .forEach(target -> reaching.computeIfAbsent(
                                        outermost(type).substring(GATEWAYS.length()), name -> new TreeSet<>())
                                .add(outermost(target)));
            }
        }

        assertThat(reaching).isEmpty();
    }

    /** Nodes have all permissions, and only the core proves who a caller is. */
    @Test
    void shouldLetNoGatewayChooseItsCaller() {
        noClasses()
                .that()
                .resideInAPackage(GATEWAYS + "*..")
                .should()
                .callMethod(RequestContext.class, "ofNode", int.class)
                .orShould()
                .callMethod(Caller.class, "proven", Principal.class)
                .orShould()
                .callConstructor(Caller.class, Principal.class, BooleanSupplier.class)
                .check(classes);
    }

    /** They write with the permissions of the node, for the broker, which has checked those of its client. */
    @Test
    void shouldKeepUncheckedWritesFromGateways() {
        noClasses()
                .that()
                .resideInAPackage(GATEWAYS + "*..")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(TopicSender.class, TransactionSender.class)
                .check(classes);
    }

    private static boolean isSeenByGateways(JavaClass type) {
        return !type.getName().startsWith("io.holdfast.")
                || type.getName().startsWith(GATEWAYS)
                || SEEN_BY_GATEWAYS.contains(type.getPackageName())
                || SEEN_BY_GATEWAYS.contains(outermost(type));
    }

    private static String outermost(JavaClass type) {
        return type.getName().replaceFirst("\\$.*", "");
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
                .resideInAnyPackage("io.holdfast.node..", "io.holdfast.cli..", "io.holdfast.client..")
                .check(classes);
        noClasses()
                .that()
                .resideInAPackage("io.holdfast.node..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.holdfast.cli..", "io.holdfast.client..")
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
                "session",
                "retained",
                "broker",
                "temporary",
                "exchange",
                "pubsub",
                "router",
                "live",
                "monitor",
                "backup",
                "compaction",
                "scrub",
                "retention",
                "queue",
                "consumer",
                "schedule",
                "admin",
                "log",
                "transaction",
                "security",
                "server",
                "message",
                "request",
                "response",
                "health",
                "placement",
                "replica",
                "metadata",
                "peer",
                "tls",
                "config");
        for (int i = 1; i < order.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage("io.holdfast.node." + order.get(i) + "..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(order.subList(0, i).stream()
                            .map(name -> "io.holdfast.node." + name + "..")
                            .toArray(String[]::new))
                    .check(classes);
        }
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
        slices().matching("io.holdfast.(storage|consensus|node).(**)")
                .should()
                .beFreeOfCycles()
                .check(classes);
    }
}
