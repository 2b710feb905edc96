<?xml version="1.0" encoding="UTF-8"?>
<!-- Lets one Maven build all projects in this directory. It is not their parent, so nothing else connects them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>outside</groupId>
  <artifactId>all-projects</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>all</module>
    <module>boot</module>
    <module>redis</module>
    <module>spring</module>
    <!-- OutsideProjectIT creates this copy of the project above. -->
    <module>spring-boot-4</module>
    <module>starter</module>
  </modules>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
