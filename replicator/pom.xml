<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.carillon</groupId>
    <artifactId>carillon</artifactId>
    <version>1.0.0</version>
  </parent>
  <artifactId>carillon-replicator</artifactId>
  <name>Carillon :: replicator</name>

  <dependencies>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-sst</artifactId></dependency>
    <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency>
      <groupId>io.carillon</groupId><artifactId>carillon-group-comm</artifactId><version>${project.version}</version>
      <type>test-jar</type><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.carillon</groupId><artifactId>carillon-certification</artifactId><version>${project.version}</version>
      <type>test-jar</type><scope>test</scope>
    </dependency>
  </dependencies>
</project>
