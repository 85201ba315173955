<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version></parent>
  <artifactId>holdfast-chaos-tests</artifactId>
  <name>Holdfast chaos-tests</name>
  <description>Real processes, real kills: the tests that a user can run too.</description>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-cli</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId></dependency>
    <dependency><groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId></dependency>
    <dependency><groupId>de.erichseifert.vectorgraphics2d</groupId><artifactId>VectorGraphics2D</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>com.google.cloud</groupId><artifactId>google-cloud-pubsub</artifactId></dependency>
    <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId></dependency>
    <dependency><groupId>org.apache.qpid</groupId><artifactId>qpid-jms-client</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-mqtt</artifactId></dependency>
    <!-- Pulsar's client, and the libraries that pulsar-common needs for it. Optional, which keeps them out of the archive. -->
    <dependency><groupId>org.apache.pulsar</groupId><artifactId>pulsar-client-original</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pulsar</groupId><artifactId>pulsar-client-admin-api</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.bookkeeper</groupId><artifactId>bookkeeper-common-allocator</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.bookkeeper</groupId><artifactId>circe-checksum</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.bookkeeper</groupId><artifactId>native-library-common</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.asynchttpclient</groupId><artifactId>async-http-client</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-io_uring</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.airlift</groupId><artifactId>aircompressor</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-haproxy</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.module</groupId><artifactId>jackson-module-parameter-names</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jdk8</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><optional>true</optional></dependency>
    <!-- RocketMQ's client. Optional, which keeps it out of the archive. Testcontainers brings its commons-lang3 and commons-codec. -->
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-remoting</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-common</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.github.aliyunmq</groupId><artifactId>rocketmq-slf4j-api</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.alibaba.fastjson2</groupId><artifactId>fastjson2</artifactId><optional>true</optional></dependency>
    <dependency><groupId>commons-validator</groupId><artifactId>commons-validator</artifactId><optional>true</optional></dependency>
    <dependency><groupId>commons-collections</groupId><artifactId>commons-collections</artifactId><optional>true</optional></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Each of these JVMs loads 30,000 classes. Those of the unit tests verify the bytecode. -->
          <argLine>${test.jvmArgs} -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</argLine>
          <systemPropertyVariables>
            <holdfast.chaos>${chaos.scenarios}</holdfast.chaos>
            <holdfast.chaos.minutes>${chaos.minutes}</holdfast.chaos.minutes>
            <holdfast.class-archives>${project.build.directory}/class-archives</holdfast.class-archives>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <!-- This is the last module with tests. ProcessorTimes writes the files. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution>
          <id>costly-tests</id><phase>post-integration-test</phase><goals><goal>run</goal></goals>
          <configuration>
            <skip>${skipTests}</skip>
            <target>
              <concat taskname="costly">
                <fileset dir="${project.basedir}/.." includes="*/target/processor-time/*"/>
                <filterchain><sortfilter reverse="true"/><headfilter lines="30"/></filterchain>
              </concat>
            </target>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!launcher</name></property></activation>
      <dependencies>
        <dependency>
          <groupId>io.holdfast</groupId><artifactId>holdfast-s3-server</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>io.holdfast</groupId><artifactId>holdfast-kafka-suites</artifactId><version>1</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testing</artifactId><scope>test</scope></dependency>
        <!-- Kafka's client needs it to fetch tokens. -->
        <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nats</groupId><artifactId>jnats</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.activemq</groupId><artifactId>activemq-amqp</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.activemq</groupId><artifactId>activemq-stomp</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.camel</groupId><artifactId>camel-jms</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>jcl-over-slf4j</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.camel</groupId><artifactId>camel-core-engine</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.camel</groupId><artifactId>camel-core-languages</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.projectreactor.tools</groupId><artifactId>blockhound</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-remote-driver</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <!-- Runs the tests that need all processors alone, and those with the tag both-engines a second time, on the shared engine. -->
    <profile>
      <id>ci</id>
      <activation><property><name>env.CI</name><value>true</value></property></activation>
      <build><plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
          <executions><execution>
            <id>default</id>
            <configuration><excludedGroups>${test.groups.excluded},alone</excludedGroups></configuration>
          </execution><execution>
            <id>alone</id><goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <groups>alone</groups>
              <forkCount>1</forkCount>
              <reportsDirectory>${project.build.directory}/alone-reports</reportsDirectory>
              <summaryFile>${project.build.directory}/alone-reports/failsafe-summary.xml</summaryFile>
            </configuration>
          </execution><execution>
            <id>shared-engine</id><goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <groups>both-engines</groups>
              <!-- The classes are few, and each further JVM would load and compile the same code. -->
              <forkCount>3</forkCount>
              <excludesFile>${shared-engine.excludesFile}</excludesFile>
              <excludedGroups>${test.groups.excluded},only-ratis</excludedGroups>
              <environmentVariables><HOLDFAST_PARTITIONS_ENGINE>shared</HOLDFAST_PARTITIONS_ENGINE></environmentVariables>
              <reportsDirectory>${project.build.directory}/shared-engine-reports</reportsDirectory>
              <summaryFile>${project.build.directory}/shared-engine-reports/failsafe-summary.xml</summaryFile>
            </configuration>
          </execution></executions>
        </plugin>
      </plugins></build>
    </profile>
  </profiles>
</project>
