<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>broker</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>broker-registry</artifactId>
  <description>The schema registry, with Confluent's API</description>

  <properties><test.unit.forks>1</test.unit.forks></properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-admin</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-records</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
  </dependencies>
</project>
