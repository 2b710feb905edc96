<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.coordkit</groupId>
    <artifactId>coordkit</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>quarkus-example</artifactId>

  <name>Coordkit Example for Quarkus</name>
  <description>A box office with a lock, ids, a transaction on entities, a saga and a message</description>

  <properties>
    <module.name>io.coordkit.examples.quarkus</module.name>
    <!-- Quarkus chooses the versions, as in applications. Some are older than those of other modules. -->
    <enforcer.skip>true</enforcer.skip>
    <quarkus.version>3.40.2.1</quarkus.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-bom</artifactId>
        <version>${quarkus.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>coord-codecs</artifactId>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>coord-jta</artifactId>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>coord-postgresql</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-hibernate-orm</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-jdbc-h2</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-jdbc-postgresql</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quarkus</groupId>
      <artifactId>quarkus-rest-jackson</artifactId>
    </dependency>

    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>coord-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
        <version>${quarkus.version}</version>
        <!-- Quarkus fixes the kind of database when it builds. Your application needs only one execution. -->
        <executions>
          <execution>
            <id>h2</id>
            <goals>
              <goal>build</goal>
            </goals>
            <configuration>
              <systemProperties>
                <quarkus.datasource.db-kind>h2</quarkus.datasource.db-kind>
                <quarkus.datasource.db-version>${h2.version}</quarkus.datasource.db-version>
                <quarkus.package.output-directory>h2</quarkus.package.output-directory>
              </systemProperties>
            </configuration>
          </execution>
          <execution>
            <id>postgresql</id>
            <goals>
              <goal>build</goal>
            </goals>
            <configuration>
              <systemProperties>
                <quarkus.datasource.db-kind>postgresql</quarkus.datasource.db-kind>
                <quarkus.package.output-directory>postgresql</quarkus.package.output-directory>
              </systemProperties>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
