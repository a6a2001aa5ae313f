<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>broker</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>broker-cli</artifactId>
  <description>The commands that manage a cluster over the network</description>

  <properties><test.unit.forks>1</test.unit.forks></properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-admin-api</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-records</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
  </dependencies>
</project>
