global:
  scrape_interval: 5s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: holdfast
    static_configs:
      - targets: ["node-1:7402", "node-2:7402", "node-3:7402"]
    # For a secured cluster, create a user, and save its API key in a file:
    #   holdfast user create prometheus
    #   holdfast permission grant prometheus describe --cluster
    #   holdfast user create-key prometheus
    # scheme: https
    # tls_config: { ca_file: ca.crt }
    # authorization: { credentials_file: api-key }
