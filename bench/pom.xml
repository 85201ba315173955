<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version></parent>
  <artifactId>holdfast-bench</artifactId>
  <name>Holdfast bench</name>
  <description>Loads for whole clusters, and what they measure.</description>

  <properties><test.processes>1</test.processes></properties>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.knowm.xchart</groupId><artifactId>xchart</artifactId></dependency>
    <dependency><groupId>de.erichseifert.vectorgraphics2d</groupId><artifactId>VectorGraphics2D</artifactId><scope>runtime</scope></dependency>

    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-consensus</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <annotationProcessorPaths combine.children="append">
                <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!launcher</name></property></activation>
      <dependencies>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><scope>test</scope></dependency>
        <!-- Peers to measure against, never a runtime dependency. -->
        <dependency><groupId>com.google.cloud</groupId><artifactId>google-cloud-pubsub</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.nats</groupId><artifactId>jnats</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.activemq</groupId><artifactId>activemq-kahadb-store</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.qpid</groupId><artifactId>qpid-jms-client</artifactId><scope>test</scope></dependency>
        <!-- Brings Spring's listeners, in the version that the tests of JMS use. -->
        <dependency><groupId>org.apache.camel</groupId><artifactId>camel-jms</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>jcl-over-slf4j</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-mqtt</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
        <!-- Pulsar's client, and the libraries that pulsar-common needs for it. -->
        <dependency><groupId>org.apache.pulsar</groupId><artifactId>pulsar-client-original</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.pulsar</groupId><artifactId>pulsar-client-admin-api</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.bookkeeper</groupId><artifactId>bookkeeper-common-allocator</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.bookkeeper</groupId><artifactId>circe-checksum</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.bookkeeper</groupId><artifactId>native-library-common</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.asynchttpclient</groupId><artifactId>async-http-client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-io_uring</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.airlift</groupId><artifactId>aircompressor</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-haproxy</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.fasterxml.jackson.module</groupId><artifactId>jackson-module-parameter-names</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jdk8</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><scope>test</scope></dependency>
        <!-- RocketMQ's client, and its libraries. -->
        <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-remoting</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-common</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.github.aliyunmq</groupId><artifactId>rocketmq-slf4j-api</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.alibaba.fastjson2</groupId><artifactId>fastjson2</artifactId><scope>test</scope></dependency>
        <dependency><groupId>commons-validator</groupId><artifactId>commons-validator</artifactId><scope>test</scope></dependency>
        <dependency><groupId>commons-collections</groupId><artifactId>commons-collections</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.22.0</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
