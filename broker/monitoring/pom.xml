<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>broker</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>broker-monitoring</artifactId>
  <description>Metrics, Kafka's MBeans, the readable __consumer_offsets and the audit log</description>

  <properties><test.unit.forks>1</test.unit.forks></properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-core</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <!-- Both Prometheus text formats; the registry declares this dependency only for run time. -->
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
  </dependencies>

  <profiles>
    <!-- Inactive in the quick build, which has no tests. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!quick</name></property></activation>
      <dependencies>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-security</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-groups</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
