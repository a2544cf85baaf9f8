# Alert rules for Prometheus. Load them with `rule_files` and scrape /metrics of each node:
#
#   scrape_configs:
#     - job_name: relais
#       static_configs: [{targets: ["127.0.0.1:18083"]}]
#
# From another machine a key is needed (relais ctl keys add --role viewer prometheus): authorization: {credentials_file: ...}.
groups:
  - name: relais
    rules:
      - alert: RelaisDown
        # The Prometheus Operator names the job after the service, and adds the container.
        expr: up{job=~"(.*-)?relais(-admin)?"} == 0 or up{container="relais"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          description: Clients of this node cannot connect. The messages that it has acknowledged are on its disk.
      - alert: RelaisGone
        # Pods that do not exist are not scraped, so they are not down.
        expr: count by (job, namespace) (max_over_time(relais_build[1d])) unless count by (job, namespace) (up)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.job }} is running"
      - alert: RelaisRestarted
        expr: relais_uptime_seconds < 300
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} has just started"
      - alert: RelaisDiskNearlyFull
        expr: relais_disk_full == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is refusing messages that must be stored"
          description: Less than limits.disk-reserve-bytes is free. QoS 1 and 2 publishers get 0x97 until you free disk space.
      - alert: RelaisDropsMessages
        expr: sum by (instance, reason) (rate(relais_messages_dropped_total{reason!="expired"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is dropping {{ $value | humanize }} messages per second ({{ $labels.reason }})"
          description: The reasons are in docs/dropped-messages.md; relais ctl queues longest shows the long queues.
      - alert: RelaisQueuesGrow
        expr: deriv(relais_messages_queued[30m]) > 0 and relais_messages_queued > 100000
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The queues on {{ $labels.instance }} are growing by {{ $value | humanize }} messages per second"
      - alert: RelaisHeapNearlyFull
        expr: relais_heap_used_bytes / relais_heap_max_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap"
          description: Raise -Xmx in RELAIS_JVM_OPTIONS, or lower limits.
      - alert: RelaisRefusesLogins
        expr: rate(relais_refused_connects_total[5m]) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is refusing {{ $value | humanize }} logins per second"
      - alert: RelaisAlarm
        expr: relais_alarm_active{name=~"acme-failing|backlog-full|backlog-high|directory-failing|disk-nearly-full|history-damaged|listener-down|log-lost|no-quorum|node-diverged|node-gone|node-stalls|node-stepped-aside|permissions-failing|plugin-failing|reload-failed|replica-differs|secrets-missing|store-damaged"} > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has raised {{ $labels.name }}"
          description: Run relais ctl alarms for details.
      - alert: RelaisAlarm
        expr: relais_alarm_active{name!~"acme-failing|backlog-full|backlog-high|directory-failing|disk-nearly-full|history-damaged|listener-down|log-lost|no-quorum|node-diverged|node-gone|node-stalls|node-stepped-aside|permissions-failing|plugin-failing|reload-failed|replica-differs|secrets-missing|store-damaged"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has raised {{ $labels.name }}"
          description: Run relais ctl alarms for details. The thresholds are in the alarms section of relais.yaml.
      - alert: RelaisBackupIsOld
        expr: time() - max by (job, namespace) (relais_backup_last_timestamp_seconds > 0) > 2 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The last backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old"
      - alert: RelaisSyncsSlowly
        expr: rate(relais_store_sync_seconds_total[5m]) / rate(relais_store_syncs_total[5m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to sync its store"
          description: Acknowledgements of stored messages wait for each sync. Check the disk.
