# Critical alerts are mailed to the on-call address at once and repeated every hour. Warnings are
# mailed to the team after 30 seconds, at any time of day. Enter your own mail server and addresses.
global:
  smtp_smarthost: localhost:25
  smtp_from: alertmanager@example.org

route:
  receiver: team
  group_by: [cluster, alertname]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    - matchers: [severity="critical"]
      receiver: on-call
      group_wait: 0s
      repeat_interval: 1h

receivers:
  - name: team
    email_configs:
      - to: team@example.org
        send_resolved: true
  - name: on-call
    email_configs:
      - to: on-call@example.org
        send_resolved: true
