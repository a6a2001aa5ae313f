<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.moldau.clients</groupId><artifactId>clients</artifactId><version>1</version></parent>
  <artifactId>strimzi-oauth</artifactId>
  <packaging>pom</packaging>

  <!-- Broker plug-ins. They declare kafka-clients as provided, so they run on the broker's copy. -->
  <dependencies>
    <dependency><groupId>io.strimzi</groupId><artifactId>kafka-oauth-server</artifactId><version>0.18.1</version></dependency>
    <dependency><groupId>io.strimzi</groupId><artifactId>kafka-oauth-server-plain</artifactId><version>0.18.1</version></dependency>
  </dependencies>
</project>
