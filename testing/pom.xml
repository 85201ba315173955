<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version></parent>
  <artifactId>holdfast-testing</artifactId>
  <name>Holdfast testing</name>
  <description>A node for the tests of applications: in the JVM of the test, or in a container.</description>

  <properties><test.processes>1</test.processes></properties>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-node</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-protocols</artifactId></dependency>
    <!-- The application chooses its version: 5 or 6. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>provided</scope></dependency>
    <!-- Who uses HoldfastContainer has it already. -->
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><optional>true</optional></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
