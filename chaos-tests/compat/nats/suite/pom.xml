<?xml version="1.0" encoding="UTF-8"?>
<!-- Fetches the tests of jnats, which are sources, and their libraries. suite.sh compiles them with the jars of Holdfast. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-nats-suite</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <name>Holdfast nats-suite</name>

  <properties>
    <!-- The latest version whose tests are published. -->
    <jnats.version>2.26.2</jnats.version>
    <junit.version>5.14.4</junit.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Holdfast's jars include another edition of Bouncy Castle, with the same packages. -->
    <dependency>
      <groupId>io.nats</groupId><artifactId>jnats</artifactId><version>${jnats.version}</version>
      <exclusions><exclusion><groupId>org.bouncycastle</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>nl.jqno.equalsverifier</groupId><artifactId>equalsverifier</artifactId><version>3.19.4</version></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
        <executions>
          <execution>
            <id>libraries</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration><outputDirectory>${project.build.directory}/lib</outputDirectory><silent>true</silent></configuration>
          </execution>
          <execution>
            <id>tests</id><phase>package</phase><goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>io.nats</groupId><artifactId>jnats</artifactId><version>${jnats.version}</version><classifier>tests</classifier></artifactItem>
              </artifactItems>
              <!-- The tests open their files by this path. -->
              <outputDirectory>${project.build.directory}/src/test/resources</outputDirectory>
              <excludes>**/NatsTestServer.java</excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
