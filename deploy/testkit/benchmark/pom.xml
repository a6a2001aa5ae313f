<?xml version="1.0" encoding="UTF-8"?>
<!-- Compares the start of the test kit with Spring's embedded Kafka; see docs/internals/testkit-process.md. It is not part
     of the reactor, because it needs Spring's versions of Kafka's jars. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.moldau.benchmarks</groupId>
  <artifactId>testkit-startup</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <moldau.version>0.6.0</moldau.version>
    <rounds>5</rounds>
  </properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>moldau-testkit</artifactId><version>${moldau.version}</version></dependency>
    <dependency><groupId>org.springframework.kafka</groupId><artifactId>spring-kafka-test</artifactId><version>4.1.1</version></dependency>
  </dependencies>

  <build>
    <defaultGoal>compile exec:exec</defaultGoal>
    <plugins>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.6.4</version>
        <configuration>
          <executable>${java.home}/bin/java</executable>
          <arguments>
            <argument>-classpath</argument>
            <classpath/>
            <argument>io.moldau.benchmarks.testkit.StartupComparison</argument>
            <argument>${rounds}</argument>
            <argument>${project.basedir}/../../target/moldau</argument>
            <argument>${settings.localRepository}/io/moldau/moldau-testkit/${moldau.version}/moldau-testkit-${moldau.version}-runtime-linux-x86_64.jar</argument>
          </arguments>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
