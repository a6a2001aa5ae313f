<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>broker</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>broker-server</artifactId>
  <description>Assembles a node from the other modules, and has the commands that run nodes or read their files</description>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-admin</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-migration</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-tiering</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-backup</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-monitoring</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-registry</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-cli</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration><excludedGroups>alone,${excludedGroups}</excludedGroups></configuration>
          </execution>
          <!-- These tests run afterwards in a new JVM, because the others would change what they count. -->
          <execution>
            <id>alone</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <includes><include>**/RequestCostsTest.java</include><include>**/StateHeapTest.java</include></includes>
              <groups>alone</groups>
              <forkCount>1</forkCount>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Inactive in the quick build, which has no tests. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!quick</name></property></activation>
      <dependencies>
        <!-- For the list of Kafka's settings. -->
        <dependency><groupId>io.moldau</groupId><artifactId>broker-base</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-security</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-groups</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-admin</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
