<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId><version>3.5.16</version><relativePath/></parent>
  <groupId>shop</groupId><artifactId>shop</artifactId><version>1</version>
  <description>An application that changes no version for the shaded client. deploy/test/spring-boot.sh builds and runs it.</description>

  <repositories><repository><id>holdfast</id><url>${holdfast.repository}</url></repository></repositories>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client-shaded</artifactId><version>${holdfast.version}</version></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webflux</artifactId></dependency>
    <!-- Too old for the client that is not shaded. -->
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>3.25.8</version></dependency>
  </dependencies>

  <build><plugins><plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId></plugin></plugins></build>
</project>
