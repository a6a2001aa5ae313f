<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.moldau.clients</groupId><artifactId>clients</artifactId><version>1</version></parent>
  <artifactId>schema-registry</artifactId>
  <packaging>pom</packaging>

  <!-- A registry with Confluent's API. Confluent's own is not on Maven Central. The archive contains its dependencies. -->
  <dependencies>
    <dependency>
      <groupId>io.apicurio</groupId><artifactId>apicurio-registry-app</artifactId><version>2.3.1.Final</version>
      <classifier>all</classifier><type>tar.gz</type>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
