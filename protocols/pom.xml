<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version></parent>
  <artifactId>holdfast-protocols</artifactId>
  <name>Holdfast protocols</name>
  <description>Kafka, AMQP, STOMP, OpenWire, MQTT, NATS, NSQ, RocketMQ, Pulsar and Google Pub/Sub. A node serves them if this jar is on its class path.</description>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-node</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-mqtt</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.apache.activemq</groupId><artifactId>activemq-client</artifactId></dependency>
    <dependency><groupId>org.apache.qpid</groupId><artifactId>protonj2</artifactId></dependency>
    <dependency><groupId>org.apache.pulsar</groupId><artifactId>pulsar-common</artifactId></dependency>
    <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-cloud-pubsub-v1</artifactId></dependency>
    <dependency><groupId>com.google.api.grpc</groupId><artifactId>grpc-google-cloud-pubsub-v1</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!launcher</name></property></activation>
      <dependencies>
        <dependency>
          <groupId>io.holdfast</groupId><artifactId>holdfast-node</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope>
        </dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <!-- Gives random bytes to the parser of each protocol. Jazzer writes an input that fails to the folder target. -->
    <profile>
      <id>fuzz</id>
      <properties><holdfast.fuzz-seconds>60</holdfast.fuzz-seconds></properties>
      <dependencies>
        <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build><plugins><plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution>
          <id>fuzz</id><phase>process-test-classes</phase><goals><goal>run</goal></goals>
          <configuration><target>
            <macrodef name="fuzz">
              <attribute name="target"/>
              <attribute name="covered" default="io.holdfast.**"/>
              <element name="arguments" implicit="true" optional="true"/>
              <sequential>
                <java classname="com.code_intelligence.jazzer.Jazzer" classpathref="maven.test.classpath"
                      dir="${project.build.directory}" fork="true" failonerror="true">
                  <arg value="--target_class=io.holdfast.protocols.@{target}"/>
                  <arg value="--instrumentation_includes=@{covered}"/>
                  <!-- The hooks for Unsafe fail inside Netty. -->
                  <arg value="--custom_hook_includes=io.holdfast.**"/>
                  <arg value="-max_total_time=${holdfast.fuzz-seconds}"/>
                  <arguments/>
                </java>
              </sequential>
            </macrodef>
            <fuzz target="nats.NatsParserFuzzer"><arg value="-dict=${project.build.testOutputDirectory}/nats-fuzz.dict"/></fuzz>
            <fuzz target="rabbitmq.amqp.AmqpParserFuzzer"/>
            <fuzz target="rabbitmq.stomp.FrameParserFuzzer"><arg value="-dict=${project.build.testOutputDirectory}/stomp-fuzz.dict"/></fuzz>
            <fuzz target="mqtt.wire.CodecFuzzer" covered="io.holdfast.**:io.netty.handler.codec.mqtt.**"/>
            <fuzz target="nsq.NsqCommandFuzzer"/>
            <fuzz target="rocketmq.FrameFuzzer"/>
            <fuzz target="pulsar.SendFuzzer" covered="io.holdfast.**:org.apache.pulsar.**"/>
            <fuzz target="jms.SelectorFuzzer"/>
            <fuzz target="jms.openwire.OpenWireFuzzer" covered="io.holdfast.**:org.apache.activemq.**"/>
            <fuzz target="jms.amqp10.SectionsFuzzer" covered="io.holdfast.**:org.apache.qpid.**"/>
          </target></configuration>
        </execution></executions>
      </plugin></plugins></build>
    </profile>
  </profiles>
</project>
