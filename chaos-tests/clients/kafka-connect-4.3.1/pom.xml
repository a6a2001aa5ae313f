<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.moldau.clients</groupId><artifactId>clients</artifactId><version>1</version></parent>
  <artifactId>kafka-connect-4.3.1</artifactId>
  <packaging>pom</packaging>

  <dependencies>
    <!-- A worker, and the only exactly-once source connector that needs no other system. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId><version>4.3.1</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-file</artifactId><version>4.3.1</version></dependency>
  </dependencies>
</project>
