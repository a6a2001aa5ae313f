<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>chaos-tests</artifactId>
  <description>The simulator, fault injection, history checkers and the integration tests</description>

  <properties><test.unit.forks>${test.computing.forks}</test.unit.forks><test.unit.order>reversealphabetical</test.unit.order></properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-server</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Downloads the third-party clients and tools of the integration tests, each with its own class path. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>fetch-clients</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${maven.home}/bin/mvn</executable>
              <arguments>
                <argument>--quiet</argument>
                <argument>--batch-mode</argument>
                <argument>--file</argument>
                <argument>${project.basedir}/clients/pom.xml</argument>
                <argument>-Dmaven.repo.local=${settings.localRepository}</argument>
                <argument>-Dtier=${test.tier}</argument>
                <argument>package</argument>
              </arguments>
              <environmentVariables><MAVEN_OPTS>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</MAVEN_OPTS></environmentVariables>
              <skip>${skipITs}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Inactive in the quick build, which has no tests. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!quick</name></property></activation>
      <dependencies>
        <!-- Shared test support, such as the Kerberos realm and the list of Kafka's settings. -->
        <dependency><groupId>io.moldau</groupId><artifactId>broker-base</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-security</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-admin</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-server</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <!-- For PropertySeedHook. -->
        <dependency><groupId>io.moldau</groupId><artifactId>broker-env</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>raft-log</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <!-- Only for compilation; the drivers run on the class paths that clients/ downloads. -->
        <dependency><groupId>org.springframework.kafka</groupId><artifactId>spring-kafka</artifactId><version>4.1.1</version><scope>test</scope></dependency>
        <!-- Likewise, except that ProgressIT runs its applications in its own process. -->
        <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
