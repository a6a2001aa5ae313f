<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>broker</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>broker-common</artifactId>
  <description>What a node and the commands both use: text, ACL evaluation, config providers and a client for single requests</description>

  <properties><test.unit.forks>1</test.unit.forks></properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>raft-log</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>metadata-quorum</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- Patterns of subscriptions and links use RE2 syntax, which matches in linear time. -->
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
  </dependencies>
</project>
