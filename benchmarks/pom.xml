<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>benchmarks</artifactId>
  <description>The log beside Apache Kafka's own log classes, on the same data, the metadata quorum alone, and what groups cost any broker. Nothing of this is shipped</description>

  <properties>
    <jmh.version>1.37</jmh.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>raft-log</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>metadata-quorum</artifactId></dependency>
    <!-- GPL 2 with the class path exception: it measures here and is part of nothing that is shipped. -->
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    <!-- What is measured beside ours: UnifiedLog, LogSegment and their indexes. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage-api</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- ./mvnw verify -pl benchmarks -am -DskipTests -Dload="GroupLoad bootstrap=127.0.0.1:9092"
         What io.moldau.benchmarks.groups has, against a broker that runs. -->
    <profile>
      <id>load</id>
      <activation><property><name>load</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>load</id>
                <phase>verify</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${java.command}</executable>
                  <commandlineArgs>-cp %classpath io.moldau.benchmarks.groups.${load}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- ./mvnw verify -pl benchmarks -am -DskipTests -Dbench=Append      those whose names match; . is all of them
         Further options of JMH in -Dbench.options, as in -Dbench.options="-p recordBytes=100 -f 3". -->
    <profile>
      <id>run</id>
      <activation><property><name>bench</name></property></activation>
      <properties><bench.options/></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>jmh</id>
                <phase>verify</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${java.command}</executable>
                  <commandlineArgs>-cp %classpath --sun-misc-unsafe-memory-access=allow org.openjdk.jmh.Main ${bench} -prof gc -prof io.moldau.benchmarks.CpuProfiler -rf text -rff ${project.build.directory}/results.txt ${bench.options}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
