<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>broker</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>broker-object-store</artifactId>
  <description>The object store of tiered storage: an S3 bucket or a shared directory</description>

  <properties><test.unit.forks>1</test.unit.forks></properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-common</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>
</project>
