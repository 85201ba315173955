<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>holdfast-client-shaded</artifactId>
  <name>Holdfast client-shaded</name>
  <description>The Java client with private copies of Netty, gRPC, Protobuf and Guava.</description>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client</artifactId></dependency>
    <!-- These stay outside the jar: the application chooses the log, and native code depends on the names of its classes. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testing</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Else a second build would shade the result of the first. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><forceCreation>true</forceCreation></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version>
        <executions><execution><goals><goal>shade</goal></goals></execution></executions>
        <configuration>
          <artifactSet>
            <excludes>
              <exclude>org.slf4j:*</exclude>
              <exclude>org.jspecify:*</exclude>
              <exclude>com.github.luben:*</exclude>
              <exclude>at.yawk.lz4:*</exclude>
              <exclude>org.xerial.snappy:*</exclude>
            </excludes>
          </artifactSet>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <includes><include>io/**</include><include>com/**</include><include>META-INF/services/io.*</include></includes>
              <excludes><exclude>io/holdfast/internal/**</exclude></excludes>
            </filter>
            <filter>
              <artifact>com.google.api.grpc:proto-google-common-protos</artifact>
              <includes><include>com/google/api/*</include><include>com/google/rpc/*</include></includes>
            </filter>
          </filters>
          <relocations>
            <relocation><pattern>com.google.</pattern><shadedPattern>io.holdfast.shaded.com.google.</shadedPattern></relocation>
            <relocation><pattern>io.grpc.</pattern><shadedPattern>io.holdfast.shaded.io.grpc.</shadedPattern></relocation>
            <relocation><pattern>io.netty.</pattern><shadedPattern>io.holdfast.shaded.io.netty.</shadedPattern></relocation>
            <relocation><pattern>io.perfmark.</pattern><shadedPattern>io.holdfast.shaded.io.perfmark.</shadedPattern></relocation>
            <!-- Their signatures name these libraries. An application's own stubs and an embedded node need the original names. -->
            <relocation><pattern>io.holdfast.v1.</pattern><shadedPattern>io.holdfast.shaded.v1.</shadedPattern></relocation>
            <relocation><pattern>io.holdfast.client.grpc.</pattern><shadedPattern>io.holdfast.shaded.client.grpc.</shadedPattern></relocation>
          </relocations>
          <transformers><transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/></transformers>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId>
        <configuration><forkCount>1</forkCount></configuration>
      </plugin>
    </plugins>
  </build>
</project>
