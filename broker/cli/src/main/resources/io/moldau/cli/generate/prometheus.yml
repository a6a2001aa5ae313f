# Scrapes the admin endpoints (admin.listen) of a cluster's nodes.
#   moldau generate alerts > moldau-alerts.yml      in the same directory as this file
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - moldau-alerts.yml

scrape_configs:
  - job_name: moldau
    static_configs:
      - targets: [TARGETS]
