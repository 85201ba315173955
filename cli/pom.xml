<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version></parent>
  <artifactId>holdfast-cli</artifactId>
  <name>Holdfast cli</name>
  <description>The holdfast command.</description>

  <properties><test.processes>4</test.processes></properties>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-node</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-protocols</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-bench</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></dependency>
    <dependency><groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-csv</artifactId></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory><filtering>true</filtering><includes><include>holdfast-version.properties</include></includes></resource>
      <resource><directory>src/main/resources</directory><excludes><exclude>holdfast-version.properties</exclude></excludes></resource>
    </resources>
  </build>

  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>!launcher</name></property></activation>
      <dependencies>
        <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testing</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
