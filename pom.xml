<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-parent</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>Holdfast</name>
  <description>One topic that is a replicated log, a work queue and pub/sub at once.</description>

  <!-- In the order a byte travels: the API, the batch format, one replica's disk, Raft, the process, the client, the tools. -->
  <modules>
    <module>proto</module>
    <module>record</module>
    <module>storage</module>
    <module>consensus</module>
    <module>client</module>
    <module>node</module>
    <module>protocols</module>
    <module>testing</module>
    <module>client/shaded</module>
    <module>examples/java</module>
    <module>bench</module>
    <module>cli</module>
    <module>chaos-tests/s3-server</module>
    <module>chaos-tests/compat/kafka/suite</module>
    <module>chaos-tests</module>
    <module>deploy</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-23T00:00:00Z</project.build.outputTimestamp>
    <ratis.version>3.3.1</ratis.version>
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- The published executables can lag behind the jars. Their files for Linux on x86_64 and aarch64 must resolve. -->
    <protoc.version>4.37.1</protoc.version>
    <protoc-gen-grpc.version>1.86.0</protoc-gen-grpc.version>
    <netty.version>4.2.22.Final</netty.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <!-- Empty: the jar for all platforms, 101 MB. The launcher sets linux64, 36 MB. -->
    <rocksdb.classifier></rocksdb.classifier>
    <metrics.version>4.2.40</metrics.version>
    <prometheus.version>1.10.0</prometheus.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jackson.version>3.3.1</jackson.version>
    <!-- For Avro, and for the clients of other brokers in tests. -->
    <jackson2.version>2.23.1</jackson2.version>
    <guava.version>33.8.0-jre</guava.version>
    <!-- The registry uses its parser, which is not a stable API. -->
    <wire.version>7.2.2</wire.version>
    <awssdk.version>2.61.10</awssdk.version>
    <pubsub.version>1.164.0</pubsub.version>
    <activemq.version>6.4.1</activemq.version>
    <!-- Version 4.23.0 lacks the artifact camel-support. -->
    <camel.version>4.22.3</camel.version>
    <pulsar.version>5.0.2</pulsar.version>
    <bookkeeper.version>4.18.2</bookkeeper.version>
    <rocketmq.version>5.5.1</rocketmq.version>
    <jmh.version>1.37</jmh.version>
    <junit.version>6.1.3</junit.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <!-- The checks that only warn take half of the compiler's time. -Plint runs them. -->
    <errorprone.warnings>-XepDisableAllWarnings</errorprone.warnings>
    <errorprone.errors>-Xep:DefaultLocale:ERROR -Xep:StringCaseLocaleUsage:ERROR -Xep:DefaultCharset:ERROR -Xep:JavaTimeDefaultTimeZone:ERROR</errorprone.errors>
    <errorprone.plugin>-Xplugin:ErrorProne ${errorprone.warnings} -Xep:FutureReturnValueIgnored:OFF</errorprone.plugin>
    <errorprone.with-nullaway>${errorprone.plugin} -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true ${errorprone.errors}</errorprone.with-nullaway>
    <!-- The compiler's arguments for Error Prone, which doubles its time. The profiles ci, lint and lint-new set them. -->
    <errorprone.main></errorprone.main>
    <errorprone.tests></errorprone.tests>
    <!-- False in the modules of the Java client, for which the profile release makes jars of sources and Javadoc. -->
    <release.skip>true</release.skip>
    <!-- Failsafe has a property of its own. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- Tests run for minutes at most, in which the optimizing compiler takes more from the processors than it gives back. -->
    <test.jvmArgs>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Xmx1g -XX:MetaspaceSize=256m -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m -XX:+UseSerialGC -Dio.netty.jfr.enabled=false -XX:+EnableDynamicAgentLoading -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</test.jvmArgs>
    <!-- A thread that waits for a socket ignores interrupts, so a test that hangs must be left behind. -->
    <test.limits>
      junit.jupiter.execution.timeout.default = 10 m
      junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
      junit.jupiter.execution.timeout.threaddump.enabled = true
    </test.limits>
    <!-- For unit tests. Each needs seconds to start, so only modules whose tests mostly wait have more. -->
    <test.processes>2</test.processes>
    <test.integration.processes>3</test.integration.processes>
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- Only the integration tests with this tag run. Empty: all. -->
    <test.groups.integration>smoke</test.groups.integration>
    <!-- Tags of tests that run only with a profile. -->
    <test.groups.long>slow,ci</test.groups.long>
    <test.groups.special>tool,docker</test.groups.special>
    <test.groups.excluded>${test.groups.long},${test.groups.special}</test.groups.excluded>
    <!-- What the tests of all modules have. -->
    <test.shared>${maven.multiModuleProjectDirectory}/src/test</test.shared>
    <!-- Which scenarios of chaos-tests run, and for how long each. -->
    <chaos.scenarios>smoke</chaos.scenarios>
    <chaos.minutes>0.1</chaos.minutes>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-bom</artifactId><version>${metrics.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-bom</artifactId><version>${prometheus.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson2.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Selenium and Google's Pub/Sub client ask for different versions. -->
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>1.69.1</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>

      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-record</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-consensus</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-protocols</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-chaos-tests</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-common</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version><classifier>${rocksdb.classifier}</classifier></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>6.0.0</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>
      <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId><version>2.85.0</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>2.54.0</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>1.6.0-3</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>1.17.1</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.13</version></dependency>
      <!-- Encrypts backups. -->
      <dependency>
        <groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId><version>1.24.0</version>
        <exclusions>
          <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- Pushes, and the SDK's client below. -->
      <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId><version>5.6.4</version></dependency>
      <!-- Buckets. Unlike the JDK's HTTP client, this one can end a stalled upload over TLS. -->
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><version>${awssdk.version}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${awssdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- The SDK loads it by name for roles: of a service account, or in a profile. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${awssdk.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>11.0</version></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>0.9.7</version></dependency>
      <!-- Parsers of schemas, without the libraries for container files and code generation. -->
      <dependency>
        <groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>1.12.2</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.squareup.wire</groupId><artifactId>wire-schema-jvm</artifactId><version>${wire.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.squareup.wire</groupId><artifactId>wire-runtime-jvm</artifactId><version>${wire.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.squareup.okio</groupId><artifactId>okio-jvm</artifactId><version>3.19.0</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId><version>2.5.0</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>3.2</version></dependency>
      <dependency>
        <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>3.0.9</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Makes certificates. -->
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>1.87</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>4.7.7</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>2.2.2</version></dependency>
      <dependency><groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId><version>4.0.4</version></dependency>
      <!-- XChart writes SVG with it. -->
      <dependency><groupId>de.erichseifert.vectorgraphics2d</groupId><artifactId>VectorGraphics2D</artifactId><version>0.13</version></dependency>

      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>2.0.5</version></dependency>
      <!-- Helm itself, as a library: the chart is linted and rendered by it. Brings the library of the machine it builds on. -->
      <dependency>
        <groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>0.0.21</version>
        <exclusions><exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId></exclusion></exclusions>
      </dependency>
      <!-- For pages of the node. Their poms name ranges of versions. -->
      <dependency>
        <groupId>org.webjars.npm</groupId><artifactId>lit-html</artifactId><version>3.3.2</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Drives the browser that the machine has. The manager would download others. -->
      <dependency>
        <groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-remote-driver</artifactId><version>4.55.0</version>
        <exclusions>
          <exclusion><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-manager</artifactId></exclusion>
          <exclusion><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId></exclusion>
          <exclusion><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version></dependency>
      <!-- Judges the description of the HTTP API. -->
      <dependency><groupId>io.swagger.parser.v3</groupId><artifactId>swagger-parser-v3</artifactId><version>2.1.49</version></dependency>
      <!-- That parser and Jackson 2 ask for different versions. -->
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>2.7</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>1.5.1</version></dependency>
      <dependency><groupId>io.projectreactor.tools</groupId><artifactId>blockhound</artifactId><version>1.0.19.RELEASE</version></dependency>
      <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId><version>5.39.0</version></dependency>
      <!-- Classes of Kafka's messages, for the gateway; a peer in tests. -->
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>4.4.0</version></dependency>
      <!-- The messages and services of Google Pub/Sub, for the gateway. They need only Protobuf and gRPC. -->
      <dependency>
        <groupId>com.google.api.grpc</groupId><artifactId>proto-google-cloud-pubsub-v1</artifactId><version>${pubsub.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.google.api.grpc</groupId><artifactId>grpc-google-cloud-pubsub-v1</artifactId><version>${pubsub.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Google's client, for tests and fault injection. Without the 33 MB that only connections to Google's network need. -->
      <dependency>
        <groupId>com.google.cloud</groupId><artifactId>google-cloud-pubsub</artifactId><version>${pubsub.version}</version>
        <exclusions>
          <exclusion><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></exclusion>
          <exclusion><groupId>io.grpc</groupId><artifactId>grpc-alts</artifactId></exclusion>
          <exclusion><groupId>io.grpc</groupId><artifactId>grpc-googleapis</artifactId></exclusion>
          <exclusion><groupId>io.grpc</groupId><artifactId>grpc-xds</artifactId></exclusion>
          <exclusion><groupId>org.conscrypt</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>dev.cel</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.google.re2j</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.threeten</groupId><artifactId>threeten-extra</artifactId></exclusion>
          <exclusion><groupId>org.apache.httpcomponents</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>commons-codec</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- The codecs of OpenWire and AMQP 1.0. -->
      <dependency><groupId>org.apache.activemq</groupId><artifactId>activemq-client</artifactId><version>${activemq.version}</version></dependency>
      <dependency><groupId>org.apache.qpid</groupId><artifactId>protonj2</artifactId><version>1.5.0</version></dependency>
      <!-- Only for the generated codec of Pulsar's commands, which needs nothing but Netty. -->
      <dependency>
        <groupId>org.apache.pulsar</groupId><artifactId>pulsar-common</artifactId><version>${pulsar.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Clients of JMS and their original server, for tests and fault injection. -->
      <dependency><groupId>org.apache.qpid</groupId><artifactId>qpid-jms-client</artifactId><version>2.11.0</version>
        <exclusions>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-transport-native-kqueue</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.apache.qpid</groupId><artifactId>proton-j</artifactId><version>0.35.0</version></dependency>
      <dependency><groupId>org.apache.activemq</groupId><artifactId>activemq-amqp</artifactId><version>${activemq.version}</version></dependency>
      <dependency><groupId>org.apache.activemq</groupId><artifactId>activemq-stomp</artifactId><version>${activemq.version}</version></dependency>
      <dependency>
        <groupId>org.apache.activemq</groupId><artifactId>activemq-kahadb-store</artifactId><version>${activemq.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.camel</groupId><artifactId>camel-jms</artifactId><version>${camel.version}</version>
        <exclusions><exclusion><groupId>commons-logging</groupId><artifactId>commons-logging</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Takes the place of commons-logging for Spring. -->
      <dependency><groupId>org.slf4j</groupId><artifactId>jcl-over-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.apache.camel</groupId><artifactId>camel-core-engine</artifactId><version>${camel.version}</version></dependency>
      <dependency><groupId>org.apache.camel</groupId><artifactId>camel-core-languages</artifactId><version>${camel.version}</version></dependency>
      <!--
        Pulsar's client, for tests and fault injection. The shaded pulsar-client would replace classes of the gateway's pulsar-common.
        Netty's native libraries are left out, because the nodes of a test would use them too.
      -->
      <dependency>
        <groupId>org.apache.pulsar</groupId><artifactId>pulsar-client-original</artifactId><version>${pulsar.version}</version>
        <exclusions>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-resolver-dns-native-macos</artifactId></exclusion>
          <exclusion><groupId>org.asynchttpclient</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.typesafe.netty</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.apache.avro</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.fasterxml.jackson.module</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.apache.commons</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>commons-codec</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.google.code.gson</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.pulsar</groupId><artifactId>pulsar-client-admin-api</artifactId><version>${pulsar.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.bookkeeper</groupId><artifactId>bookkeeper-common-allocator</artifactId><version>${bookkeeper.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.bookkeeper</groupId><artifactId>native-library-common</artifactId><version>${bookkeeper.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.asynchttpclient</groupId><artifactId>async-http-client</artifactId><version>3.0.15</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.bookkeeper</groupId><artifactId>circe-checksum</artifactId><version>${bookkeeper.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.airlift</groupId><artifactId>aircompressor</artifactId><version>2.0.3</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>1.9</version></dependency>
      <!-- RocketMQ's client, for tests and fault injection, and the few of its 100 libraries that it uses. -->
      <dependency>
        <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client</artifactId><version>${rocketmq.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-remoting</artifactId><version>${rocketmq.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-common</artifactId><version>${rocketmq.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>io.github.aliyunmq</groupId><artifactId>rocketmq-slf4j-api</artifactId><version>1.0.1</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.alibaba.fastjson2</groupId><artifactId>fastjson2</artifactId><version>2.0.67</version></dependency>
      <dependency>
        <groupId>commons-validator</groupId><artifactId>commons-validator</artifactId><version>1.11.0</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>commons-collections</groupId><artifactId>commons-collections</artifactId><version>3.2.2</version></dependency>
      <!-- A peer in tests. Holdfast has another edition of Bouncy Castle, with the same packages. -->
      <dependency>
        <groupId>io.nats</groupId><artifactId>jnats</artifactId><version>2.27.0</version>
        <exclusions><exclusion><groupId>org.bouncycastle</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>0.30.0</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource><directory>src/test/resources</directory></testResource>
      <testResource><directory>${test.shared}/resources</directory></testResource>
    </testResources>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>5.1.14</version>
          <configuration>
            <protoc>${protoc.version}</protoc>
            <plugins>
              <plugin kind="binary-maven">
                <groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${protoc-gen-grpc.version}</version>
                <options>@generated=omit</options>
              </plugin>
            </plugins>
          </configuration>
          <executions><execution><goals><goal>generate</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- Code that the JVM would otherwise make at each start. -->
              <arg>-XDstringConcat=inline</arg>
              <arg>-Xlint:cast,deprecation,divzero,empty,fallthrough,finally,overrides,rawtypes,unchecked,varargs</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>${errorprone.main}</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
              <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
            </annotationProcessorPaths>
          </configuration>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <compileSourceRoots>
                  <root>${project.basedir}/src/test/java</root>
                  <root>${test.shared}/java</root>
                </compileSourceRoots>
                <compilerArgs combine.self="override">
                  <arg>-XDstringConcat=inline</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>${errorprone.tests}</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <argLine>${test.jvmArgs}</argLine>
            <forkCount>${test.processes}</forkCount>
            <!-- Else the order is that of the file system, and the long tests of fixtures may begin last. -->
            <runOrder>alphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <!-- ConsoleReport prints a line for each class instead. -->
            <statelessTestsetInfoReporter><disable>true</disable></statelessTestsetInfoReporter>
            <excludedGroups>${test.groups.excluded}</excludedGroups>
            <properties><configurationParameters>${test.limits}</configurationParameters></properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <argLine>${test.jvmArgs}</argLine>
            <!-- Much of a test over a cluster is waiting. Each cluster has addresses and folders of its own. -->
            <forkCount>${test.integration.processes}</forkCount>
            <!-- Else the order is that of the file system, and UpgradeIT, which takes minutes, may begin when the others are done. -->
            <runOrder>reversealphabetical</runOrder>
            <trimStackTrace>false</trimStackTrace>
            <!-- ConsoleReport prints a line for each class instead. -->
            <statelessTestsetInfoReporter><disable>true</disable></statelessTestsetInfoReporter>
            <groups>${test.groups.integration}</groups>
            <excludedGroups>${test.groups.excluded}</excludedGroups>
            <properties><configurationParameters>${test.limits}</configurationParameters></properties>
          </configuration>
          <executions><execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
          <executions>
            <execution>
              <id>rules</id><goals><goal>enforce</goal></goals>
              <configuration>
                <rules>
                  <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                  <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                  <dependencyConvergence/>
                  <requireUpperBoundDeps/>
                  <banDuplicatePomDependencyVersions/>
                  <bannedDependencies>
                    <excludes>
                      <exclude>io.grpc:grpc-netty-shaded</exclude>
                      <exclude>org.lz4:lz4-java</exclude>
                      <exclude>commons-logging:commons-logging</exclude>
                      <exclude>org.slf4j:slf4j-log4j12</exclude>
                    </excludes>
                  </bannedDependencies>
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
          <configuration>
            <java>
              <includes><include>src/*/java/**/*.java</include></includes>
              <palantirJavaFormat><version>2.103.0</version></palantirJavaFormat>
              <importOrder/>
              <removeUnusedImports/>
            </java>
          </configuration>
          <executions><execution><phase>verify</phase><goals><goal>check</goal></goals></execution></executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId></plugin>
      <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId></plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!launcher</name></property></activation>
      <dependencies>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <!--
      What ./holdfast builds in a source checkout, with -Dlauncher=FOLDER: a jar of each module, and the libraries, in FOLDER.
      It needs few plugins, and neither tests nor analysis. Its classes have folders of their own: other builds analyze theirs.
    -->
    <profile>
      <id>launcher</id>
      <activation><property><name>launcher</name></property></activation>
      <build>
        <directory>${project.basedir}/target/launcher</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.self="override"><arg>-XDstringConcat=inline</arg></compilerArgs>
                <annotationProcessorPaths combine.self="override"/>
                <proc>none</proc>
                <showWarnings>false</showWarnings>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId>
              <executions><execution><id>rules</id><phase>none</phase></execution></executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
            <executions><execution>
              <id>launcher</id><phase>process-classes</phase><goals><goal>run</goal></goals>
              <configuration><target>
                <mkdir dir="${project.build.outputDirectory}"/>
                <jar destfile="${launcher}/${project.artifactId}.jar" basedir="${project.build.outputDirectory}"/>
                <copy todir="${launcher}" flatten="true" preservelastmodified="true">
                  <restrict><path refid="maven.runtime.classpath"/><name xmlns="antlib:org.apache.tools.ant.types.resources.selectors" name="**/*.jar"/></restrict>
                </copy>
              </target></configuration>
            </execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- For deploy/build-release.sh. -->
    <profile>
      <id>release</id>
      <build><plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version>
          <configuration><skipSource>${release.skip}</skipSource></configuration>
          <executions><execution><goals><goal>jar-no-fork</goal></goals></execution></executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version>
          <configuration>
            <skip>${release.skip}</skip>
            <doclint>reference</doclint>
            <detectJavaApiLink>false</detectJavaApiLink>
            <detectOfflineLinks>false</detectOfflineLinks>
            <excludePackageNames>*.internal:*.internal.*</excludePackageNames>
          </configuration>
          <executions><execution><goals><goal>jar</goal></goals></execution></executions>
        </plugin>
      </plugins></build>
    </profile>
    <!-- Error Prone on main code and tests, also with the checks that only warn. -->
    <profile>
      <id>lint</id>
      <properties>
        <errorprone.warnings>-XepDisableWarningsInGeneratedCode</errorprone.warnings>
        <errorprone.main>${errorprone.with-nullaway}</errorprone.main>
        <errorprone.tests>${errorprone.plugin} -Xep:NullAway:OFF</errorprone.tests>
      </properties>
    </profile>
    <!-- Error Prone for all tests but the files that .ci/run names, as alternatives of a regular expression. -->
    <profile>
      <id>lint-new</id>
      <activation><property><name>env.UNLINTED_TESTS</name></property></activation>
      <properties>
        <errorprone.tests>${errorprone.plugin} -Xep:NullAway:OFF ${errorprone.errors} -XepExcludedPaths:.*/(${env.UNLINTED_TESTS})</errorprone.tests>
      </properties>
    </profile>
    <!-- Error Prone, and all tests except the long forms. chaos-tests has a profile of this name too. -->
    <profile>
      <id>ci</id>
      <activation><property><name>env.CI</name><value>true</value></property></activation>
      <properties>
        <errorprone.main>${errorprone.with-nullaway}</errorprone.main>
        <test.integration.processes>4</test.integration.processes>
        <test.groups.integration></test.groups.integration>
        <test.groups.long>slow</test.groups.long>
      </properties>
    </profile>
    <!-- A class that -Dtest or -Dit.test names runs as it does in CI. -->
    <profile>
      <id>named-unit-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties><test.groups.long>slow</test.groups.long></properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><test.groups.integration></test.groups.integration></properties>
    </profile>
    <!-- Also the tests that need a Docker engine and an image. -->
    <profile>
      <id>docker</id>
      <activation><property><name>holdfast.image</name></property></activation>
      <properties><test.groups.special>tool</test.groups.special></properties>
    </profile>
    <!-- Also the classes that write files of the repository, such as pictures and fixtures. -->
    <profile>
      <id>tools</id>
      <properties>
        <test.groups.integration></test.groups.integration>
        <test.groups.special>docker</test.groups.special>
      </properties>
    </profile>
    <!-- All scenarios of chaos-tests, for half a minute each, and for five. -->
    <profile>
      <id>chaos</id>
      <properties>
        <test.groups.integration></test.groups.integration>
        <chaos.scenarios>all</chaos.scenarios><chaos.minutes>0.5</chaos.minutes>
      </properties>
    </profile>
    <profile>
      <id>soak</id>
      <properties>
        <test.groups.integration></test.groups.integration>
        <chaos.scenarios>all</chaos.scenarios><chaos.minutes>5</chaos.minutes>
      </properties>
    </profile>
    <!-- Everything, the long tests too: restart with 10 GB, hundreds of kills. -->
    <profile>
      <id>slow</id>
      <properties>
        <test.groups.integration></test.groups.integration>
        <test.groups.long>none</test.groups.long>
      </properties>
      <build><pluginManagement><plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
          <configuration><systemPropertyVariables><holdfast.seeds>400</holdfast.seeds></systemPropertyVariables></configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
          <configuration>
            <!-- These tests measure times, so each needs the machine for itself. -->
            <forkCount>1</forkCount>
            <systemPropertyVariables><holdfast.rounds>6</holdfast.rounds><holdfast.check-scripts>true</holdfast.check-scripts></systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins></pluginManagement></build>
    </profile>
  </profiles>
</project>
