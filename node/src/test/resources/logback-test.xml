<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <!-- Many tests cause errors on purpose. scripts/test writes this stream only to its log. -->
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
