<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{30} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- No benchmark uses snapshots. -->
  <logger name="org.apache.pekko.persistence.Persistence" level="ERROR"/>
  <root level="${holdfast.benchmarks.log-level:-WARN}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
