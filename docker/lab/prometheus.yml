# Scrapes the control node for run metrics, and the nodes for their own. Each run lists its nodes in a service
# discovery file in its directory; the latest run is used.
global:
  scrape_interval: 1s
scrape_configs:
  - job_name: run
    static_configs:
      - targets: ['control:9464']
  - job_name: nodes
    file_sd_configs:
      - files: ['/runs/latest/scrape-targets.json']
        refresh_interval: 2s
