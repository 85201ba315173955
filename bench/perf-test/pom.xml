<?xml version="1.0" encoding="UTF-8"?>
<!-- Fetches RabbitMQ's PerfTest for bench/amqp.sh. Not a module: nothing of ours depends on it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.holdfast</groupId>
  <artifactId>perf-test-to-measure-with</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>com.rabbitmq</groupId><artifactId>perf-test</artifactId><version>2.22.1</version></dependency>
  </dependencies>
</project>
