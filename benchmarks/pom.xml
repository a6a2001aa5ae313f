<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>benchmarks</artifactId>
  <description>The end-to-end comparison with Apache Kafka, JMH benchmarks of the log and the metadata quorum, and consumer group load generators. Not part of the executable</description>

  <properties>
    <test.unit.forks>1</test.unit.forks>
    <jmh.version>1.37</jmh.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>raft-log</artifactId></dependency>
    <dependency><groupId>io.moldau</groupId><artifactId>metadata-quorum</artifactId></dependency>
    <!-- Only ClusterProcess and its helpers. The broker would bring its logging provider and its address resolver. -->
    <dependency>
      <groupId>io.moldau</groupId><artifactId>chaos-tests</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Lists and downloads the objects of backups. -->
    <dependency>
      <groupId>io.moldau</groupId><artifactId>broker-object-store</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- GPL 2 with the class path exception: used only here and not distributed. -->
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    <!-- The baseline of the log benchmarks: UnifiedLog, LogSegment and their indexes. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage-api</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version></dependency>
    <!-- The application of the streams workload. The script supplies the jar of the compared Kafka version. -->
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The options and the JSON output of the comparison. -->
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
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
    <!-- Used by the compare script, which takes all other libraries from Kafka's class path. -->
    <profile>
      <id>compare</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.9.0</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals><goal>copy-dependencies</goal></goals>
                <configuration>
                  <includeArtifactIds>picocli</includeArtifactIds>
                  <stripVersion>true</stripVersion>
                  <outputDirectory>${project.build.directory}/lib</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- ./mvnw verify -pl benchmarks -am -DskipTests -Dbench=Append      runs the matching benchmarks; . matches all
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
                  <commandlineArgs>-cp %classpath --sun-misc-unsafe-memory-access=allow org.openjdk.jmh.Main ${bench} -prof gc -prof io.moldau.benchmarks.CpuProfiler -rf text -rff "${project.build.directory}/results.txt" ${bench.options}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
