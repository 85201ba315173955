<configuration>
  <!-- Client commands speak for themselves; nodes log here. Level of everything: -Dholdfast.log=DEBUG -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <conversionRule conversionWord="printableMessage" class="io.holdfast.cli.log.PrintableMessage"/>
  <conversionRule conversionWord="printableTrace" class="io.holdfast.cli.log.PrintableTrace"/>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %printableMessage%n%printableTrace</pattern></encoder>
  </appender>
  <logger name="org.apache.ratis" level="${holdfast.log.raft:-WARN}"/>
  <!-- Says with stack traces what is part of life: peers that are down, groups that are not open yet. -->
  <logger name="org.apache.ratis.grpc.server" level="${holdfast.log.raft:-OFF}"/>
  <logger name="org.apache.ratis.server.RaftServer$Division" level="${holdfast.log.raft:-OFF}"/>
  <logger name="org.apache.ratis.server.impl.LeaderElection" level="${holdfast.log.raft:-ERROR}"/>
  <logger name="org.apache.ratis.server.leader" level="${holdfast.log.raft:-ERROR}"/>
  <!-- Its only warning says that the chosen successor did not answer, as when both nodes stop. The transfer then fails, and reports that. -->
  <logger name="org.apache.ratis.server.impl.TransferLeadership" level="${holdfast.log.raft:-ERROR}"/>
  <logger name="io.holdfast.storage.log.Pause" level="${holdfast.log.pauses:-INFO}"/>
  <logger name="io.grpc.netty" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <!-- At DEBUG, it prints each byte of each object, and the session token of each request. -->
  <logger name="org.apache.hc" level="WARN"/>
  <!-- The clients of holdfast chaos report each attempt to reach a node that is down. -->
  <logger name="org.apache.activemq.transport.failover" level="OFF"/>
  <logger name="org.apache.qpid.jms" level="OFF"/>
  <root level="${holdfast.log:-INFO}"><appender-ref ref="out"/></root>
</configuration>
