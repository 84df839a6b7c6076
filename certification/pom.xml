<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.carillon</groupId>
    <artifactId>carillon</artifactId>
    <version>1.0.0</version>
  </parent>
  <artifactId>carillon-certification</artifactId>
  <name>Carillon :: certification</name>

  <dependencies>
    <dependency><groupId>io.carillon</groupId><artifactId>carillon-group-comm</artifactId></dependency>
    <dependency>
      <groupId>io.carillon</groupId><artifactId>carillon-group-comm</artifactId><version>${project.version}</version>
      <type>test-jar</type><scope>test</scope>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
    <dependency><groupId>net.openhft</groupId><artifactId>zero-allocation-hashing</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Disks that fail, and write sets, serve the tests of the layers above, too. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>test-jar</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
