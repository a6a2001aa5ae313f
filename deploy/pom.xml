<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.moldau</groupId>
    <artifactId>moldau</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>deploy</artifactId>
  <description>Packages the executable and runs the integration tests against it</description>

  <properties>
    <moldau.executable>${project.basedir}/target/moldau</moldau.executable>
    <moldau.licenses>${project.basedir}/target/LICENSES.txt</moldau.licenses>
    <!-- The compression level of the executable, from 1 (fastest) to 9 (smallest). -->
    <moldau.compression>6</moldau.compression>
    <moldau.aot.skip>false</moldau.aot.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.moldau</groupId><artifactId>broker-server</artifactId></dependency>

    <!-- For `moldau chaos`. -->
    <dependency><groupId>io.moldau</groupId><artifactId>chaos-tests</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Builds a single jar, with the libraries' service files merged. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <outputFile>${project.build.directory}/moldau-${project.version}.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Main-Class>io.moldau.cli.Main</Main-Class>
                    <Implementation-Title>Moldau</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                    <Multi-Release>true</Multi-Release>
                  </manifestEntries>
                </transformer>
              </transformers>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/versions/*/module-info.class</exclude>
                    <!-- These names collide. META-INF/LICENSES.txt has the files of every jar. -->
                    <exclude>LICENSE</exclude>
                    <exclude>NOTICE</exclude>
                    <exclude>META-INF/*LICENSE*</exclude>
                    <exclude>META-INF/NOTICE*</exclude>
                    <exclude>META-INF/DEPENDENCIES</exclude>
                    <exclude>META-INF/license/**</exclude>
                    <!-- Unused parts under other licenses than their libraries: MPL-2.0, APSL-2.0 and CC-BY-2.5. -->
                    <exclude>**/com/google/thirdparty/publicsuffix/**</exclude>
                    <exclude>**/com/google/common/net/InternetDomainName.class</exclude>
                    <exclude>**/com/google/common/net/HostSpecifier.class</exclude>
                    <exclude>META-INF/native/*resolver_dns_native_macos*</exclude>
                    <exclude>**/javax/annotation/concurrent/**</exclude>
                  </excludes>
                </filter>
                <!-- Of Kafka's server jars, only the generated record classes. -->
                <filter>
                  <artifact>org.apache.kafka:kafka-metadata</artifact>
                  <includes><include>org/apache/kafka/common/metadata/*.class</include></includes>
                </filter>
                <filter>
                  <artifact>org.apache.kafka:kafka-*-coordinator</artifact>
                  <includes><include>org/apache/kafka/coordinator/*/generated/*.class</include></includes>
                </filter>
                <!-- Unused parts of Kotlin's library that contain code under other licenses. -->
                <filter>
                  <artifact>org.jetbrains.kotlin:kotlin-stdlib</artifact>
                  <excludes><exclude>kotlin/math/**</exclude><exclude>kotlin/time/**</exclude></excludes>
                </filter>
                <!-- Ratis does not need its OpenSSL binaries. -->
                <filter>
                  <artifact>org.apache.ratis:ratis-thirdparty-misc</artifact>
                  <excludes>
                    <exclude>META-INF/native/*tcnative*</exclude>
                  </excludes>
                </filter>
                <!-- Native codecs only for Linux and macOS, on x86-64 and 64-bit ARM. -->
                <filter>
                  <artifact>com.github.luben:zstd-jni</artifact>
                  <excludes>
                    <exclude>aix/**</exclude>
                    <exclude>freebsd/**</exclude>
                    <exclude>win/**</exclude>
                    <exclude>linux/i386/**</exclude>
                    <exclude>linux/arm/**</exclude>
                    <exclude>linux/loongarch64/**</exclude>
                    <exclude>linux/mips64/**</exclude>
                    <exclude>linux/ppc64/**</exclude>
                    <exclude>linux/ppc64le/**</exclude>
                    <exclude>linux/riscv64/**</exclude>
                    <exclude>linux/s390x/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>*:lz4-java</artifact>
                  <excludes>
                    <exclude>net/jpountz/util/win*/**</exclude>
                    <exclude>net/jpountz/util/linux/i386/**</exclude>
                    <exclude>net/jpountz/util/linux/ppc64le/**</exclude>
                    <exclude>net/jpountz/util/linux/riscv64/**</exclude>
                    <exclude>net/jpountz/util/linux/s390x/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>org.xerial.snappy:snappy-java</artifact>
                  <excludes>
                    <exclude>org/xerial/snappy/native/AIX/**</exclude>
                    <exclude>org/xerial/snappy/native/FreeBSD/**</exclude>
                    <exclude>org/xerial/snappy/native/SunOS/**</exclude>
                    <exclude>org/xerial/snappy/native/Windows/**</exclude>
                    <exclude>org/xerial/snappy/native/Linux/android-*/**</exclude>
                    <exclude>org/xerial/snappy/native/Linux/arm/**</exclude>
                    <exclude>org/xerial/snappy/native/Linux/armv*/**</exclude>
                    <exclude>org/xerial/snappy/native/Linux/ppc*/**</exclude>
                    <exclude>org/xerial/snappy/native/Linux/riscv64/**</exclude>
                    <exclude>org/xerial/snappy/native/Linux/loongarch64/**</exclude>
                    <exclude>org/xerial/snappy/native/Linux/s390x/**</exclude>
                    <exclude>org/xerial/snappy/native/Linux/x86/**</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <!-- Collects the licenses and notices, and fails if a license is unknown or not permissive. -->
          <execution>
            <id>licenses</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.command}</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-XX:+UseSerialGC</argument>
                <argument>${project.basedir}/src/main/packaging/CollectLicenses.java</argument>
                <argument>${project.basedir}/../LICENSE</argument>
                <argument>${project.basedir}/src/main/licenses/libraries.txt</argument>
                <argument>${project.build.directory}/moldau-${project.version}.jar</argument>
                <argument>${settings.localRepository}</argument>
                <classpath/>
                <argument>${moldau.licenses}</argument>
              </arguments>
            </configuration>
          </execution>
          <!-- Concatenates the launcher script and the jar. -->
          <execution>
            <id>one-executable</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.command}</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-XX:+UseSerialGC</argument>
                <argument>${project.basedir}/src/main/packaging/Assemble.java</argument>
                <argument>${project.basedir}/src/main/launcher/moldau.sh</argument>
                <argument>${project.build.directory}/moldau-${project.version}.jar</argument>
                <argument>${moldau.executable}</argument>
                <argument>${moldau.compression}</argument>
                <argument>${project.basedir}/..</argument>
                <argument>${moldau.licenses}</argument>
              </arguments>
            </configuration>
          </execution>
          <!-- Training runs write the AOT caches (JEP 483, 514, 515). Without them the executable only starts more slowly. -->
          <execution>
            <id>start-up-cache</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${moldau.executable}</executable>
              <arguments>
                <argument>--train</argument>
                <argument>${project.build.directory}/moldau.aot</argument>
              </arguments>
              <skip>${moldau.aot.skip}</skip>
            </configuration>
          </execution>
          <execution>
            <id>list-skipped-tests</id>
            <phase>post-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/../.ci/list-skipped</executable>
              <arguments><argument>${test.skipped}</argument></arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The integration tests of chaos-tests run here, because they need the executable. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <dependenciesToScan>
            <dependency>io.moldau:chaos-tests:test-jar</dependency>
          </dependenciesToScan>
          <includes><include>**/*IT.java</include></includes>
          <properties>
            <!-- Within a class, only tests that are annotated as concurrent run in parallel. -->
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled=true
            </configurationParameters>
          </properties>
          <systemPropertyVariables>
            <moldau.executable>${moldau.executable}</moldau.executable>
            <moldau.checkout>${project.basedir}/..</moldau.checkout>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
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
        <dependency><groupId>io.moldau</groupId><artifactId>chaos-tests</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <!-- The dependencies of those tests. -->
        <dependency><groupId>io.moldau</groupId><artifactId>broker-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-admin</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>broker-server</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.moldau</groupId><artifactId>raft-log</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
