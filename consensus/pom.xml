<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version></parent>
  <artifactId>holdfast-consensus</artifactId>
  <name>Holdfast consensus</name>
  <description>Raft: the host, the partition replica with its state machine, the metadata group.</description>

  <properties><test.processes>3</test.processes></properties>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-storage</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-proto</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>


  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <!-- For DeleteOnExitListTest. -->
        <configuration><argLine>${test.jvmArgs} --add-opens=java.base/java.io=ALL-UNNAMED</argLine></configuration>
      </plugin>
    </plugins>
  </build>
</project>
