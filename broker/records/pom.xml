<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>broker</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>broker-records</artifactId>
  <description>Decodes, filters, exports and imports records for the commands and the admin API</description>

  <properties><test.unit.forks>1</test.unit.forks></properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-admin-api</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <!-- Avro's schemas and binary encoding. Only its container files need compression. -->
    <dependency>
      <groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>1.12.2</version>
      <exclusions><exclusion><groupId>org.apache.commons</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Protobuf's JSON mapping. -->
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <!-- Parses .proto files, which protobuf-java cannot. Its code generators are not used. -->
    <dependency>
      <groupId>com.squareup.wire</groupId><artifactId>wire-schema-jvm</artifactId><version>7.2.2</version>
      <exclusions>
        <exclusion><groupId>com.squareup</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.palantir.javapoet</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Validates produced values against a JSON Schema. Version 3 would add Jackson 3. -->
    <dependency>
      <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>2.0.8</version>
      <exclusions><exclusion><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The language of filters: Google's implementation of CEL, which has no side effects. -->
    <dependency>
      <groupId>dev.cel</groupId><artifactId>cel</artifactId><version>0.15.0</version>
      <exclusions>
        <exclusion><groupId>org.yaml</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.google.auto.value</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Reads CSV as RFC 4180 defines it; small, and without dependencies. -->
    <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>4.4.0</version></dependency>
  </dependencies>
</project>
