<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>holdfast-client</artifactId>
  <name>Holdfast client</name>
  <description>The Java client: producer, reader, admin.</description>

  <properties><test.processes>3</test.processes></properties>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-proto</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-record</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-util</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>

</project>
