global:
  scrape_interval: 15s
  evaluation_interval: 15s
scrape_configs:
  - job_name: orders
    metrics_path: /actuator/prometheus
    # If Spring Security protects the endpoints:
    # basic_auth: { username: operator, password_file: /etc/prometheus/operator-password }
    static_configs:
      - targets: [ "app1.example.com:8080", "app2.example.com:8080" ]
rule_files: [ "alerts.yml" ]
