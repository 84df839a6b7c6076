<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.carillon</groupId>
    <artifactId>carillon</artifactId>
    <version>1.0.0</version>
  </parent>
  <artifactId>carillon-backup</artifactId>
  <name>Carillon :: backup</name>

  <dependencies>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-sidecar</artifactId></dependency>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-sql-client</artifactId></dependency>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-check</artifactId></dependency>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-doctor</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency><groupId>com.google.crypto.tink</groupId><artifactId>tink</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>
</project>
