<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast-parent</artifactId><version>0.5.0</version></parent>
  <artifactId>holdfast-deploy</artifactId>
  <packaging>pom</packaging>
  <name>Holdfast deploy</name>
  <description>A tar.gz for the platform of the build; with -Pplatforms, one for each platform, and Debian packages.</description>

  <properties><platforms>this</platforms></properties>

  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-cli</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-chaos-tests</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>license-maven-plugin</artifactId><version>2.11.1</version>
        <executions><execution>
          <phase>prepare-package</phase><goals><goal>add-third-party</goal></goals>
          <configuration>
            <acceptPomPackaging>true</acceptPomPackaging>
            <force>true</force>
            <encoding>UTF-8</encoding>
            <excludedScopes>test</excludedScopes>
            <excludedGroups>io\.holdfast</excludedGroups>
            <outputDirectory>${project.build.directory}/licences</outputDirectory>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>tar</id><phase>package</phase><goals><goal>run</goal></goals>
            <configuration>
              <target><ant antfile="${project.basedir}/platforms.xml" target="${platforms}" inheritRefs="true"/></target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>platforms</id>
      <properties><platforms>all</platforms></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>1.15</version>
            <configuration>
              <skipPOMs>false</skipPOMs>
              <attach>false</attach>
              <changesEnabled>false</changesEnabled>
              <dataSet>
                <data>
                  <type>file</type><src>${project.basedir}/holdfast.yaml</src><conffile>true</conffile>
                  <mapper><type>perm</type><prefix>/etc/holdfast</prefix></mapper>
                </data>
                <data>
                  <type>file</type><src>${project.basedir}/systemd/holdfast.service</src>
                  <mapper><type>perm</type><prefix>/usr/lib/systemd/system</prefix></mapper>
                </data>
                <data>
                  <type>file</type><src>${project.basedir}/systemd/holdfast-mirror.service</src>
                  <mapper><type>perm</type><prefix>/usr/lib/systemd/system</prefix></mapper>
                </data>
                <data>
                  <type>link</type><symlink>true</symlink>
                  <linkName>/usr/bin/holdfast</linkName><linkTarget>/opt/holdfast/holdfast</linkTarget>
                </data>
              </dataSet>
            </configuration>
            <executions>
              <execution>
                <id>deb-amd64</id><phase>package</phase><goals><goal>jdeb</goal></goals>
                <configuration>
                  <deb>${project.build.directory}/holdfast_${project.version}_amd64.deb</deb>
                  <controlDir>${project.build.directory}/linux-x86_64/deb</controlDir>
                  <dataSet combine.children="append">
                    <data>
                      <type>archive</type><src>${project.build.directory}/holdfast-${project.version}-linux-x86_64.tar.gz</src>
                      <mapper><type>perm</type><strip>1</strip><prefix>/opt/holdfast</prefix></mapper>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
              <execution>
                <id>deb-arm64</id><phase>package</phase><goals><goal>jdeb</goal></goals>
                <configuration>
                  <deb>${project.build.directory}/holdfast_${project.version}_arm64.deb</deb>
                  <controlDir>${project.build.directory}/linux-aarch64/deb</controlDir>
                  <dataSet combine.children="append">
                    <data>
                      <type>archive</type><src>${project.build.directory}/holdfast-${project.version}-linux-aarch64.tar.gz</src>
                      <mapper><type>perm</type><strip>1</strip><prefix>/opt/holdfast</prefix></mapper>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
