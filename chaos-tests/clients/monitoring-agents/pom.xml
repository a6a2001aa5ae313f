<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.moldau.clients</groupId><artifactId>clients</artifactId><version>1</version></parent>
  <artifactId>monitoring-agents</artifactId>
  <packaging>pom</packaging>

  <!-- Java agents that read a broker's MBeans. Each jar contains its dependencies. -->
  <dependencies>
    <dependency><groupId>io.prometheus.jmx</groupId><artifactId>jmx_prometheus_javaagent</artifactId><version>1.0.1</version></dependency>
    <dependency><groupId>io.opentelemetry.javaagent</groupId><artifactId>opentelemetry-javaagent</artifactId><version>2.21.0</version></dependency>
    <dependency>
      <groupId>org.jolokia</groupId><artifactId>jolokia-agent-jvm</artifactId><version>2.6.0</version><classifier>javaagent</classifier>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
