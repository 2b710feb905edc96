<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.coordkit</groupId>
    <artifactId>coordkit</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>id-segment</artifactId>

  <name>Coordkit Segment IDs</name>
  <description>Small ascending ids from ranges that a store allocates</description>

  <properties>
    <module.name>io.coordkit.id.segment</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>coord-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>id-store-sql</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>

    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.mysql</groupId>
      <artifactId>mysql-connector-j</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>id-snowflake</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>id-store-redis</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>id-store-etcd</artifactId>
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
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
