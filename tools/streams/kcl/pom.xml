<?xml version="1.0" encoding="UTF-8"?>
<!--
  What the programs in java/ need, one profile for each of them. build.ts copies it into the
  cache and compiles them there: nothing of it is part of the product, of `make test` or of an image.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.windlass</groupId>
  <artifactId>kcl-proof</artifactId>
  <version>0.1.0</version>
  <packaging>pom</packaging>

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

  <profiles>
    <profile>
      <id>kcl3</id>
      <dependencies>
        <dependency>
          <groupId>software.amazon.kinesis</groupId>
          <artifactId>amazon-kinesis-client</artifactId>
          <version>3.5.1</version>
        </dependency>
        <dependency>
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-simple</artifactId>
          <version>2.0.20</version>
        </dependency>
      </dependencies>
    </profile>

    <profile>
      <id>kcl2</id>
      <dependencies>
        <dependency>
          <groupId>software.amazon.kinesis</groupId>
          <artifactId>amazon-kinesis-client</artifactId>
          <version>2.7.2</version>
        </dependency>
        <dependency>
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-simple</artifactId>
          <version>2.0.20</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
