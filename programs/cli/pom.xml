<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.carillon</groupId>
    <artifactId>carillon</artifactId>
    <version>1.0.0</version>
  </parent>
  <artifactId>carillon-cli</artifactId>
  <name>Carillon :: cli</name>

  <dependencies>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-sidecar</artifactId></dependency>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-endpoint</artifactId></dependency>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-sql-client</artifactId></dependency>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-check</artifactId></dependency>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-doctor</artifactId></dependency>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-backup</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <addClasspath>true</addClasspath>
              <classpathLayoutType>custom</classpathLayoutType>
              <customClasspathLayout>$${artifact.artifactId}-$${artifact.baseVersion}$${dashClassifier?}.$${artifact.extension}</customClasspathLayout>
            </manifest>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
