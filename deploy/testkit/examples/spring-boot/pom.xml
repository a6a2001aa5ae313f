<?xml version="1.0" encoding="UTF-8"?>
<!-- A Spring Boot application on Java 25 with JUnit 6. Install the test kit first; see docs/develop/testing.md. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.0</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>moldau-spring-boot-example</artifactId>
  <version>1</version>

  <properties>
    <java.version>25</java.version>
    <moldau.version>0.6.0</moldau.version>
  </properties>

  <dependencies>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-kafka</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-testkit</artifactId><version>${moldau.version}</version><scope>test</scope></dependency>
    <!-- Optional: for EmbeddedKafkaBroker and KafkaTestUtils. -->
    <dependency><groupId>org.springframework.kafka</groupId><artifactId>spring-kafka-test</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
