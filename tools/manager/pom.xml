<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.relais</groupId>
    <artifactId>relais</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>relais-manager</artifactId>
  <description>Installs, upgrades and repairs groups of nodes</description>
  <properties>
    <!-- The test under Wine has only a JDK 24. -->
    <maven.compiler.release>24</maven.compiler.release>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-formats</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-runtime</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
