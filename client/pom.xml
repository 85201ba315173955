<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version></parent>
  <artifactId>holdfast-client</artifactId>
  <name>Holdfast client</name>
  <description>The Java client: producer, reader, admin.</description>

  <properties><test.processes>3</test.processes><release.skip>false</release.skip></properties>

  <!-- Applications do not get annotations for compilers, empty jars, SOCKS, or compression of HTTP. -->
  <dependencies>
    <dependency>
      <groupId>com.google.guava</groupId><artifactId>guava</artifactId>
      <exclusions>
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion>
        <exclusion><groupId>com.google.guava</groupId><artifactId>listenablefuture</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.holdfast</groupId><artifactId>holdfast-proto</artifactId>
      <exclusions>
        <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion>
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion>
        <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-record</artifactId></dependency>
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId>
      <exclusions>
        <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion>
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion>
        <exclusion><groupId>org.codehaus.mojo</groupId><artifactId>animal-sniffer-annotations</artifactId></exclusion>
        <exclusion><groupId>com.google.android</groupId><artifactId>annotations</artifactId></exclusion>
        <exclusion><groupId>io.grpc</groupId><artifactId>grpc-context</artifactId></exclusion>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></exclusion>
        <exclusion><groupId>io.netty</groupId><artifactId>netty-codec-socks</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId><artifactId>grpc-util</artifactId>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-enforcer-plugin</artifactId>
        <executions><execution>
          <id>rules</id>
          <configuration><rules>
            <bannedDependencies>
              <message>Every application would get this jar. Exclude it in client/pom.xml, or add it to the list there.</message>
              <excludes combine.children="append"><exclude>*:*:*:*:compile</exclude><exclude>*:*:*:*:runtime</exclude></excludes>
              <includes>
                <include>io.holdfast:holdfast-proto</include>
                <include>io.holdfast:holdfast-record</include>
                <include>at.yawk.lz4:lz4-java</include>
                <include>com.github.luben:zstd-jni</include>
                <include>org.xerial.snappy:snappy-java</include>
                <include>com.google.api.grpc:proto-google-common-protos</include>
                <include>com.google.code.gson:gson</include>
                <include>com.google.guava:failureaccess</include>
                <include>com.google.guava:guava</include>
                <include>com.google.protobuf:protobuf-java</include>
                <include>com.google.protobuf:protobuf-java-util</include>
                <include>io.grpc:grpc-api</include>
                <include>io.grpc:grpc-core</include>
                <include>io.grpc:grpc-netty</include>
                <include>io.grpc:grpc-protobuf</include>
                <include>io.grpc:grpc-protobuf-lite</include>
                <include>io.grpc:grpc-stub</include>
                <include>io.grpc:grpc-util</include>
                <include>io.netty:netty-buffer</include>
                <include>io.netty:netty-codec-base</include>
                <include>io.netty:netty-codec-http</include>
                <include>io.netty:netty-codec-http2</include>
                <include>io.netty:netty-common</include>
                <include>io.netty:netty-handler</include>
                <include>io.netty:netty-handler-proxy</include>
                <include>io.netty:netty-resolver</include>
                <include>io.netty:netty-transport</include>
                <include>io.netty:netty-transport-native-unix-common</include>
                <include>io.perfmark:perfmark-api</include>
                <include>org.jspecify:jspecify</include>
                <include>org.slf4j:slf4j-api</include>
              </includes>
            </bannedDependencies>
          </rules></configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
