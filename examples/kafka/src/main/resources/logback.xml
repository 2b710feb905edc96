<configuration>
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%level %logger: %message%n</pattern>
    </encoder>
  </appender>
  <!-- Kafka's clients warn until the broker has created the topic. -->
  <logger name="org.apache.kafka" level="ERROR" />
  <root level="WARN">
    <appender-ref ref="errors" />
  </root>
</configuration>
