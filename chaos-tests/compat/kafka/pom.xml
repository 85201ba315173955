<?xml version="1.0" encoding="UTF-8"?>
<!-- The libraries of histories.sh. It fetches a profile with -PNAME -Dlibraries=NAME, into target/NAME. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-kafka-libraries</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <properties>
    <kafka.version>4.4.0</kafka.version>
    <libraries>server</libraries>
  </properties>

  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j-impl</artifactId><version>2.26.1</version></dependency>
  </dependencies>

  <build><plugins>
    <plugin>
      <artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
      <executions><execution>
        <phase>package</phase><goals><goal>copy-dependencies</goal></goals>
        <configuration><outputDirectory>${project.build.directory}/${libraries}</outputDirectory></configuration>
      </execution></executions>
    </plugin>
  </plugins></build>

  <profiles>
    <profile>
      <id>server</id>
      <dependencies>
        <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
      </dependencies>
    </profile>
    <profile><id>client</id></profile>
  </profiles>
</project>
