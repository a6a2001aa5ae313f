<?xml version="1.0" encoding="UTF-8"?>
<!-- The programs of other people that the broker is proved with: each in the release its users have, each with a class path
     of its own. `package` copies them to ../target/clients/NAME/. Not part of the reactor: they must not meet our own
     dependencies, nor each other. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.moldau.clients</groupId>
  <artifactId>clients</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>kafka-clients-4.4.0</module>
    <module>kafka-clients-4.0.0</module>
    <module>kafka-clients-3.9.1</module>
    <module>kafka-clients-2.8.2</module>
    <module>kafka-clients-2.5.1</module>
    <module>kafka-streams-4.4.0</module>
    <module>kafka-streams-3.9.1</module>
    <module>kafka-connect-4.3.1</module>
    <module>spring-kafka</module>
    <module>kafka-server-4.4.0</module>
    <module>kafka-tools-4.3.1</module>
    <module>kafka-tools-3.9.1</module>
    <module>kafka-tools-2.8.2</module>
    <module>strimzi-oauth</module>
  </modules>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.9.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.basedir}/../../target/clients/${project.artifactId}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
