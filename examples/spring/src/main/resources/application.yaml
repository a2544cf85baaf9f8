relais:
  port: 1883
  data: data
  dashboard-port: 18083
  settings:
    limits.payload-bytes: 256KiB
