<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.relais</groupId>
    <artifactId>relais</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>relais-lab</artifactId>
  <description>The fault lab: breaks a real cluster under load, and checks what its clients saw</description>
  <properties>
    <maven.compiler.release>25</maven.compiler.release>
  </properties>
  <!-- The launcher runs the lab with the libraries of the program, so it can use no others. -->
  <dependencies>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-cluster</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
