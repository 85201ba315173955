<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version></parent>
  <artifactId>holdfast-proto</artifactId>
  <name>Holdfast proto</name>
  <description>The public API holdfast.v1 and the replicated commands holdfast.internal.v1.</description>

  <properties>
    <release.skip>false</release.skip>
    <buf.version>1.61.0</buf.version>
    <!-- Platforms that the profiles below do not name build without these checks. -->
    <buf.skip>true</buf.skip>
    <!-- The compiler of this module has no Error Prone, whatever profile is on. -->
    <errorprone.tests></errorprone.tests>
  </properties>

  <dependencies>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId></plugin>
      <!-- All sources are generated: nothing to analyze. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.self="override"/>
          <annotationProcessorPaths combine.self="override"/>
          <proc>none</proc>
        </configuration>
      </plugin>
      <!-- The public API: its style, and changes that would break clients. See docs/HACKING.md. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution>
          <id>fetch-buf</id><phase>verify</phase><goals><goal>copy</goal></goals>
          <configuration>
            <skip>${buf.skip}</skip>
            <artifactItems><artifactItem>
              <groupId>build.buf</groupId><artifactId>buf</artifactId><version>${buf.version}</version>
              <type>exe</type><classifier>${buf.platform}</classifier>
              <outputDirectory>${project.build.directory}</outputDirectory><destFileName>buf.exe</destFileName>
            </artifactItem></artifactItems>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions><execution>
          <!-- Google's files that the API imports: for buf, the release archive, and stubs in other languages. -->
          <id>imports</id><phase>package</phase><goals><goal>run</goal></goals>
          <configuration><target>
            <unzip src="${com.google.api.grpc:proto-google-common-protos:jar}" dest="${project.basedir}/target/imports">
              <patternset includes="google/api/annotations.proto,google/api/http.proto"/>
            </unzip>
          </target></configuration>
        </execution><execution>
          <id>check-api</id><phase>verify</phase><goals><goal>run</goal></goals>
          <configuration>
            <skip>${buf.skip}</skip>
            <target>
              <chmod file="${project.build.directory}/buf.exe" perm="755"/>
              <exec executable="${project.build.directory}/buf.exe" dir="${project.basedir}" failonerror="true">
                <arg line="lint src/main/protobuf"/>
              </exec>
              <exec executable="${project.build.directory}/buf.exe" dir="${project.basedir}" failonerror="true">
                <arg line="breaking src/main/protobuf --against api.binpb --exclude-imports"/>
              </exec>
            </target>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>linux-amd64</id>
      <activation><os><name>linux</name><arch>amd64</arch></os></activation>
      <properties><buf.skip>false</buf.skip><buf.platform>linux-x86_64</buf.platform></properties>
    </profile>
    <profile>
      <id>linux-aarch64</id>
      <activation><os><name>linux</name><arch>aarch64</arch></os></activation>
      <properties><buf.skip>false</buf.skip><buf.platform>linux-aarch_64</buf.platform></properties>
    </profile>
    <profile>
      <id>mac-aarch64</id>
      <activation><os><family>mac</family><arch>aarch64</arch></os></activation>
      <properties><buf.skip>false</buf.skip><buf.platform>osx-aarch_64</buf.platform></properties>
    </profile>
  </profiles>
</project>
