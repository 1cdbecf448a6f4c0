<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%-5level %logger{30} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- The tool itself tells what fails. -->
  <logger name="com.datastax.oss.driver" level="ERROR"/>
  <logger name="io.holdfast" level="ERROR"/>
  <!-- Why an expiry spares all streams of a subscription. -->
  <logger name="io.holdfast.internal.subscription.operations.NeededStreams" level="WARN"/>
  <appender name="WITH_TIME" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ssX, UTC} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.holdfast.console.actions" level="INFO" additivity="false">
    <appender-ref ref="WITH_TIME"/>
  </logger>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
