<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>pom.xml</relativePath>
  </parent>

  <!-- No module waits for this one, so it uses the core that is idle while the plugin compiles. It is in the root folder
       because Spotless reads only files below its POM. -->
  <artifactId>holdfast-format</artifactId>
  <packaging>pom</packaging>
  <name>Holdfast: format</name>
  <description>Checks the format of the Java files of all modules.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <format.since>NONE</format.since>
  </properties>

  <dependencies>
    <dependency>
      <!-- Only for the order. Until this module is built, both cores work on what the plugin waits for. -->
      <groupId>io.holdfast</groupId>
      <artifactId>holdfast-test-support</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/target/format</directory>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <ratchetFrom>${format.since}</ratchetFrom>
          <java>
            <includes>
              <include>*/src/*/java/**/*.java</include>
              <include>modules/*/src/*/java/**/*.java</include>
              <include>dev/*/src/*/java/**/*.java</include>
            </includes>
            <!-- Also removes unused imports. -->
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
            </googleJavaFormat>
            <licenseHeader>
              <content>// SPDX-License-Identifier: Apache-2.0</content>
            </licenseHeader>
          </java>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>check</goal>
            </goals>
            <phase>process-sources</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- In a clone, only the files that differ from the last commit. -->
      <id>changed-files</id>
      <activation>
        <file>
          <exists>${basedir}/.git</exists>
        </file>
      </activation>
      <properties>
        <format.since>HEAD</format.since>
      </properties>
    </profile>
    <profile>
      <id>checks</id>
      <properties>
        <format.since>NONE</format.since>
      </properties>
    </profile>
  </profiles>
</project>
