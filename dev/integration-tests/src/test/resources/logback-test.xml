<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{30} %X{pekkoSource} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.holdfast" level="INFO"/>
  <logger name="com.example" level="INFO"/> <!-- docs/guide/spring-boot.md -->
  <logger name="com.datastax" level="WARN"/>
  <root level="WARN">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>
