<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d %thread %level %logger{0} %message%n</pattern></encoder>
  </appender>
  <!-- Tests that run side by side use the same names for their nodes. -->
  <logger name="org.apache.ratis.util.JmxRegister" level="off"/>
  <!-- If Ratis closes a log because of an exception, only its error message says why. -->
  <root level="error"><appender-ref ref="out"/></root>
</configuration>
