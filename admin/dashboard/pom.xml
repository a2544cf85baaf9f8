<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.relais</groupId>
    <artifactId>relais</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>relais-dashboard</artifactId>
  <description>The front end that the admin listener serves</description>
  <properties>
    <!-- Maven Central wants a jar of sources, although there is no Java here. -->
    <maven.source.forceCreation>true</maven.source.forceCreation>
    <node.executable>node</node.executable>
    <web.tests.skip>false</web.tests.skip>
  </properties>

  <build>
    <!-- Checked and unchecked builds make the same files here. -->
    <directory>${project.basedir}/target</directory>
  </build>

  <profiles>
    <profile>
      <!-- -Dweb.skip builds the program without its dashboard. -->
      <id>web</id>
      <activation>
        <property>
          <name>web.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>build</id>
                <phase>generate-resources</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${node.executable}</executable>
                  <arguments>
                    <argument>build/maven.mjs</argument>
                    <argument>${project.build.outputDirectory}/io/relais/dashboard/web</argument>
                  </arguments>
                </configuration>
              </execution>
              <execution>
                <!-- Of what needs no browser; those that do are in system-tests. -->
                <id>test</id>
                <phase>test</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <skip>${web.tests.skip}</skip>
                  <executable>${node.executable}</executable>
                  <arguments>
                    <argument>--test</argument>
                    <!-- Otherwise, a module that fails to load leaves Vite running forever. -->
                    <argument>--test-force-exit</argument>
                    <argument>test/*.test.mjs</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>without-default</id>
      <properties>
        <web.tests.skip>true</web.tests.skip>
      </properties>
    </profile>
    <profile>
      <id>without-tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
        </property>
      </activation>
      <properties>
        <web.tests.skip>true</web.tests.skip>
      </properties>
    </profile>
    <profile>
      <id>skipping-tests</id>
      <activation>
        <property>
          <name>skipTests</name>
        </property>
      </activation>
      <properties>
        <web.tests.skip>true</web.tests.skip>
      </properties>
    </profile>
  </profiles>
</project>
