<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.coordkit</groupId>
    <artifactId>coordkit</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>coord-spring-boot3-starter</artifactId>

  <name>Coordkit Starter for Spring Boot 3.5</name>
  <description>Locks, ids and transactions as beans of a Spring Boot 3.5 application</description>

  <properties>
    <!-- Javadoc fails on a package without a public class. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <module.name>io.coordkit.spring.boot3</module.name>
    <!-- Spring Boot chooses the versions, as in applications. Some are older than those of other modules. -->
    <enforcer.skip>true</enforcer.skip>
    <spring-boot.version>3.5.16</spring-boot.version>
    <!-- Those of that version of Spring Boot. -->
    <spring-data-redis.version>3.5.13</spring-data-redis.version>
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
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <!-- The annotations on the classes of Spring Boot's health, without which the compiler warns. -->
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>coord-spring</artifactId>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>id-segment</artifactId>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>id-snowflake</artifactId>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>id-store-sql</artifactId>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>lock-sql</artifactId>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>redis-lettuce</artifactId>
      <exclusions>
        <!-- An application without Lettuce keeps its own client. -->
        <exclusion>
          <groupId>io.lettuce</groupId>
          <artifactId>lettuce-core</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>txn-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>txn-tcc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
    </dependency>

    <!-- What the application may have. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
      <optional>true</optional>
    </dependency>

    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>coord-memory</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>coord-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
