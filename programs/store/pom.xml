<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.carillon</groupId>
    <artifactId>carillon</artifactId>
    <version>1.0.0</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>carillon-store</artifactId>
  <name>Carillon :: store</name>

  <dependencies>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-replicator</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><classifier>linux64</classifier></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.carillon</groupId><artifactId>carillon-group-comm</artifactId><version>${project.version}</version>
      <type>test-jar</type><scope>test</scope>
    </dependency>
  </dependencies>
</project>
