<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>broker</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>broker-admin</artifactId>
  <description>The HTTP server, the handlers of the admin API and the console</description>

  <properties><test.unit.forks>1</test.unit.forks></properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-core</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-monitoring</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-admin-api</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-records</artifactId></dependency>
    <!-- Parses the records of a produce request without a tree. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <!-- The HTTP server. gRPC needs the same codec. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
