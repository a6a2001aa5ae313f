# Adds Prometheus and Grafana to the three nodes of compose.yaml:
#   docker compose -f deploy/container/compose.yaml -f deploy/container/monitoring.yaml up
# The Grafana dashboard is at http://localhost:3000 and the Prometheus UI at http://localhost:9090.
services:
  kafka1: &scraped
    environment:
      # Prometheus scrapes from outside the container.
      MOLDAU_ADMIN_LISTEN: ":9644"
  kafka2: *scraped
  kafka3: *scraped

  prometheus:
    image: prom/prometheus:v3.5.0
    ports:
      - "127.0.0.1:9090:9090"
    volumes:
      - ../monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/moldau-alerts.yml:/etc/prometheus/moldau-alerts.yml:ro

  grafana:
    image: grafana/grafana:12.1.0
    ports:
      - "127.0.0.1:3000:3000"
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/moldau/moldau.json
    volumes:
      - ../monitoring/moldau.json:/etc/moldau/moldau.json:ro
      - ../monitoring/grafana-source.yaml:/etc/grafana/provisioning/datasources/moldau.yaml:ro
      - ../monitoring/grafana-boards.yaml:/etc/grafana/provisioning/dashboards/moldau.yaml:ro
