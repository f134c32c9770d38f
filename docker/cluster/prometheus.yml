global:
  scrape_interval: 1s
  evaluation_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: nodes
    static_configs:
      - targets: ['n1:7001', 'n2:7001', 'n3:7001']
    relabel_configs:
      - { source_labels: [__address__], regex: '(.*):.*', target_label: node }
