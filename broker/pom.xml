<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>broker</artifactId>
  <packaging>pom</packaging>
  <description>A node and the command line</description>

  <modules>
    <module>env</module>
    <module>common</module>
    <module>object-store</module>
    <module>base</module>
    <module>security</module>
    <module>groups</module>
    <module>core</module>
    <module>admin-api</module>
    <module>records</module>
    <module>admin</module>
    <module>registry</module>
    <module>migration</module>
    <module>tiering</module>
    <module>backup</module>
    <module>monitoring</module>
    <module>cli</module>
    <module>server</module>
  </modules>

  <profiles>
    <!-- Inactive in the quick build, which has no tests. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!quick</name></property></activation>
      <dependencies>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-env</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>raft-log</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
