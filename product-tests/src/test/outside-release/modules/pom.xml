<?xml version="1.0" encoding="UTF-8"?>
<!-- A named module, which runs on the module path. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>outside</groupId>
    <artifactId>packagings</artifactId>
    <version>1</version>
  </parent>

  <artifactId>modules</artifactId>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.coordkit</groupId>
        <artifactId>coord-bom</artifactId>
        <version>${coordkit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
