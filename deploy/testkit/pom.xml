<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>moldau-testkit</artifactId>
  <description>Starts Moldau clusters for the tests of an application, and injects faults into them</description>

  <properties>
    <moldau.executable>${project.basedir}/../target/moldau</moldau.executable>
    <moldau.packages>${project.basedir}/../target/packages</moldau.packages>
    <!-- The jar with the runtime is made from the archive, so only the profiles that build the packages bind it to a phase. -->
    <runtime.phase>none</runtime.phase>
    <runtime.platform>linux-${os.arch}</runtime.platform>
    <spring.version>7.0.9</spring.version>
    <!-- The tests are few and short, so a second JVM would only add its start. -->
    <forkCount>1</forkCount>
    <!-- deploy has already listed the skipped tests of the other modules. -->
    <test.skipped>${project.build.directory}/skipped-${maven.build.timestamp}.txt</test.skipped>
  </properties>

  <!-- No dependency may reach the application: each is provided, and the enforcer rejects other scopes. -->
  <dependencies>
    <!-- Only for the build order; the jar contains the executable that deploy builds. -->
    <dependency><groupId>io.moldau</groupId><artifactId>deploy</artifactId><version>${project.version}</version><type>pom</type><scope>provided</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <!-- For the extension. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <!-- For the context customizer and EmbeddedKafkaBroker, whose methods take the types of Kafka's clients. -->
    <dependency><groupId>org.springframework</groupId><artifactId>spring-context</artifactId><version>${spring.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework</groupId><artifactId>spring-test</artifactId><version>${spring.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.springframework.kafka</groupId><artifactId>spring-kafka-test</artifactId><version>4.1.1</version><scope>provided</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <release>17</release>
          <testRelease>${java.release}</testRelease>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>complete-and-standalone</id>
            <phase>prepare-package</phase>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireFilesExist><files><file>${moldau.executable}</file><file>${project.basedir}/../target/LICENSES.txt</file></files></requireFilesExist>
                <bannedDependencies><excludes><exclude>*:*:*:*:compile</exclude><exclude>*:*:*:*:runtime</exclude></excludes><searchTransitive>false</searchTransitive></bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>embed-licenses</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <resources><resource><directory>${project.basedir}/../target</directory><includes><include>LICENSES.txt</include></includes></resource></resources>
              <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>embed-executable</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <resources><resource><directory>${project.basedir}/../target</directory><includes><include>moldau</include></includes></resource></resources>
              <outputDirectory>${project.build.outputDirectory}/io/moldau/testkit/internal</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Before the jar plug-in, which packs what this prepares in the same phase. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>prepare-runtime</id>
            <phase>${runtime.phase}</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.command}</executable>
              <arguments>
                <argument>-XX:+UseSerialGC</argument>
                <argument>${project.basedir}/src/main/packaging/PrepareRuntime.java</argument>
                <argument>${moldau.packages}/moldau-${project.version}-${runtime.platform}.tar.gz</argument>
                <argument>${runtime.platform}</argument>
                <argument>${project.build.directory}/runtime</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>list-skipped-tests</id>
            <phase>post-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/../../.ci/list-skipped</executable>
              <arguments><argument>${test.skipped}</argument></arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <!-- The executable is already compressed, and every test run extracts it. -->
            <compress>false</compress>
            <manifestEntries><Automatic-Module-Name>io.moldau.testkit</Automatic-Module-Name></manifestEntries>
          </archive>
        </configuration>
        <executions>
          <execution>
            <id>runtime</id>
            <phase>${runtime.phase}</phase>
            <goals><goal>jar</goal></goals>
            <configuration>
              <classifier>runtime-${runtime.platform}</classifier>
              <classesDirectory>${project.build.directory}/runtime/jar</classesDirectory>
              <archive combine.self="override">
                <manifestEntries><Automatic-Module-Name>io.moldau.testkit.runtime</Automatic-Module-Name></manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java><includes combine.children="append"><include>examples/*/src/*/java/**/*.java</include><include>lifecycle-tests/src/*/java/**/*.java</include><include>benchmark/src/*/java/**/*.java</include></includes></java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <systemPropertyVariables>
            <moldau.executable>${moldau.executable}</moldau.executable>
            <moldau.version>${project.version}</moldau.version>
            <moldau.testkit.jar>${project.build.directory}/${project.build.finalName}.jar</moldau.testkit.jar>
            <moldau.testkit.runtime>runtime-${runtime.platform}</moldau.testkit.runtime>
            <moldau.maven>${maven.home}/bin/mvn</moldau.maven>
            <moldau.maven.repository>${settings.localRepository}</moldau.maven.repository>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile><id>packages</id><properties><runtime.phase>package</runtime.phase></properties></profile>
    <profile><id>full</id><properties><runtime.phase>package</runtime.phase></properties></profile>
    <profile><id>night</id><properties><runtime.phase>package</runtime.phase></properties></profile>
    <!-- The archive has the name that uname gives the processor. -->
    <profile>
      <id>x86_64</id>
      <activation><os><arch>amd64</arch></os></activation>
      <properties><runtime.platform>linux-x86_64</runtime.platform></properties>
    </profile>
    <!-- Inactive in the quick build, which has no tests. -->
    <profile>
      <id>tests</id>
      <activation><property><name>!quick</name></property></activation>
      <dependencies>
        <!-- The test tiers and prerequisites, without the broker itself. -->
        <dependency><groupId>io.moldau</groupId><artifactId>broker-env</artifactId><type>test-jar</type><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <!-- Runs sample test classes, to observe the extension. -->
        <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
