<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.relais</groupId>
    <artifactId>relais</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>relais-storage</artifactId>
  <description>What must survive: commands, state, applier, stores</description>
  <dependencies>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-spi</artifactId>
    </dependency>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-formats</artifactId>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- The engine on disk is tested with the random histories of this module. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Also with maven.test.skip, as the launcher builds: the other modules still resolve it. -->
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
