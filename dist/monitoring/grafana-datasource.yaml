# Adds the history of Relais to Grafana as an InfluxDB data source; see docs/grafana.md.
#
# 1. Create an API key: relais ctl keys add --role viewer --scope history:read grafana
# 2. Set RELAIS_KEY to that API key in Grafana's environment.
# 3. Copy this file to /etc/grafana/provisioning/datasources, check the URL, and restart Grafana.
apiVersion: 1

datasources:
  - name: Relais
    uid: relais
    type: influxdb
    access: proxy
    # The admin port as the Grafana server reaches it, including the path prefix of a proxy.
    url: http://127.0.0.1:18083
    basicAuth: true
    # Relais ignores the user name.
    basicAuthUser: grafana
    # Older versions of Grafana read this setting instead of dbName.
    database: relais
    jsonData:
      version: InfluxQL
      dbName: relais
      httpMode: POST
    secureJsonData:
      basicAuthPassword: $RELAIS_KEY
