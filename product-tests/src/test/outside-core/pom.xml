<?xml version="1.0" encoding="UTF-8"?>
<!-- A project with the core's modules. LibraryVersionsIT builds it several times, and fills in the two other comments. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>outside</groupId>
  <artifactId>outside</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- BOMs -->
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>lock-redis</artifactId>
      <version>${coordkit.version}</version>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>lock-etcd</artifactId>
      <version>${coordkit.version}</version>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>id-segment</artifactId>
      <version>${coordkit.version}</version>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>id-snowflake</artifactId>
      <version>${coordkit.version}</version>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>txn-tcc</artifactId>
      <version>${coordkit.version}</version>
    </dependency>
    <dependency>
      <groupId>io.coordkit</groupId>
      <artifactId>txn-grpc</artifactId>
      <version>${coordkit.version}</version>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>42.7.15</version>
    </dependency>
    <!-- further dependencies -->
  </dependencies>

  <repositories>
    <repository>
      <id>coordkit-build</id>
      <url>${coordkit.repository}</url>
      <snapshots>
        <checksumPolicy>ignore</checksumPolicy>
      </snapshots>
    </repository>
  </repositories>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
