<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.relais</groupId>
    <artifactId>relais</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>relais-benchmarks</artifactId>
  <description>Load runs side by side with peers, and measurements of single steps</description>
  <properties>
    <maven.compiler.release>25</maven.compiler.release>
  </properties>
  <!-- Load runs measure Relais from outside, through its launcher; the modules are here for testing/benchmarks/micro alone, and Playwright for
       testing/benchmarks/dashboard. -->
  <dependencies>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.relais</groupId>
      <artifactId>relais-broker</artifactId>
    </dependency>
    <dependency>
      <groupId>com.microsoft.playwright</groupId>
      <artifactId>playwright</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>org.openjdk.jmh</groupId>
              <artifactId>jmh-generator-annprocess</artifactId>
              <version>${jmh.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- For testing/benchmarks/micro and testing/benchmarks/dashboard, beside the module's own classes. -->
            <id>classpath</id>
            <phase>package</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
