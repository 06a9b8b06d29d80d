---
# Source: stellar-peer-discovery/templates/networkpolicy.yaml
# The API server calls from the nodes' network, which a policy can't name: the ports are limited, not who calls.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: webhook
spec:
  podSelector:
    matchLabels:
      # Those of `helm test`, too.
      app.kubernetes.io/name: stellar-peer-discovery
      app.kubernetes.io/instance: stellar-peer-discovery
  policyTypes: [Ingress, Egress]
  # Policies add up: where another one closes the namespace, as that of the operator's chart does, this opens it.
  egress: [{}]
  ingress:
    - ports:
        - port: 10250
          protocol: TCP
        - port: 8080
          protocol: TCP
        # Istio's ambient mesh brings all traffic here.
        - port: 15008
          protocol: TCP

---
# Source: stellar-peer-discovery/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: webhook
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: stellar-peer-discovery
      app.kubernetes.io/instance: stellar-peer-discovery
      app.kubernetes.io/component: webhook

---
# Source: stellar-peer-discovery/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
automountServiceAccountToken: false

---
# Source: stellar-peer-discovery/templates/monitoring.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: peers-dashboard
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    grafana_dashboard: "1"
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
  annotations:
    a: b
    grafana_folder: Stellar
data:
  stellar-peer-discovery.json: |-
    {
      "uid": "stellar-peer-discovery",
      "title": "Stellar peer discovery",
      "tags": ["stellar"],
      "timezone": "browser",
      "schemaVersion": 39,
      "version": 1,
      "editable": true,
      "refresh": "30s",
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "templating": {
        "list": [
          {
            "name": "datasource",
            "type": "datasource",
            "query": "prometheus",
            "label": "Data source"
          },
          {
            "name": "cluster",
            "type": "query",
            "label": "Cluster",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": "label_values(stellar_peer_agent_build_info, cluster)",
            "refresh": 2,
            "sort": 1,
            "includeAll": true,
            "multi": true,
            "allValue": ".*",
            "current": {
              "text": "All",
              "value": "$__all"
            }
          },
          {
            "name": "namespace",
            "type": "query",
            "label": "Namespace",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": "label_values(stellar_peer_agent_build_info{cluster=~\"$cluster\"}, namespace)",
            "refresh": 2,
            "sort": 1,
            "includeAll": true,
            "multi": true,
            "allValue": ".*",
            "current": {
              "text": "All",
              "value": "$__all"
            }
          },
          {
            "name": "network",
            "type": "query",
            "label": "Network",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": "label_values(stellar_peer_agent_build_info{cluster=~\"$cluster\",namespace=~\"$namespace\"}, network)",
            "refresh": 2,
            "sort": 1,
            "includeAll": true,
            "multi": true,
            "allValue": ".*",
            "current": {
              "text": "All",
              "value": "$__all"
            }
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "stat",
          "title": "Agents",
          "description": "Agents that Prometheus scrapes.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "color": {
                "mode": "thresholds"
              },
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "text",
                    "value": null
                  }
                ]
              }
            },
            "overrides": []
          },
          "options": {
            "colorMode": "value",
            "graphMode": "none",
            "reduceOptions": {
              "calcs": ["lastNotNull"],
              "fields": "",
              "values": false
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "count(stellar_peer_agent_build_info{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"})",
              "legendFormat": "agents"
            }
          ]
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Leaders",
          "description": "1 is normal. With 0, no agent publishes changes. 2 can appear briefly when the leader changes.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 4,
            "y": 0,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "color": {
                "mode": "thresholds"
              },
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "red",
                    "value": null
                  },
                  {
                    "color": "green",
                    "value": 1
                  },
                  {
                    "color": "red",
                    "value": 2
                  }
                ]
              }
            },
            "overrides": []
          },
          "options": {
            "colorMode": "value",
            "graphMode": "none",
            "reduceOptions": {
              "calcs": ["lastNotNull"],
              "fields": "",
              "values": false
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "min(sum by (cluster, installation) (stellar_peer_agent_leader{cluster=~\"$cluster\"}))",
              "legendFormat": "leaders"
            }
          ]
        },
        {
          "id": 3,
          "type": "stat",
          "title": "Cores not healthy",
          "description": "Cores that are not in sync or close no ledgers, among those whose agent is scraped.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 0,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "color": {
                "mode": "thresholds"
              },
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "red",
                    "value": 1
                  }
                ]
              }
            },
            "overrides": []
          },
          "options": {
            "colorMode": "value",
            "graphMode": "none",
            "reduceOptions": {
              "calcs": ["lastNotNull"],
              "fields": "",
              "values": false
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "count(stellar_peer_agent_core_healthy{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} == 0) or vector(0)",
              "legendFormat": "Cores"
            }
          ]
        },
        {
          "id": 4,
          "type": "stat",
          "title": "Peers missing",
          "description": "Planned connections that are missing, across all Cores.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 0,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "color": {
                "mode": "thresholds"
              },
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "red",
                    "value": 1
                  }
                ]
              }
            },
            "overrides": []
          },
          "options": {
            "colorMode": "value",
            "graphMode": "none",
            "reduceOptions": {
              "calcs": ["lastNotNull"],
              "fields": "",
              "values": false
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum(stellar_peer_agent_peers{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\",state=\"planned\"}) - sum(stellar_peer_agent_peers{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\",state=\"connected\"})",
              "legendFormat": "peers"
            }
          ]
        },
        {
          "id": 5,
          "type": "stat",
          "title": "Without an agent",
          "description": "Validator pods in enabled namespaces that have no agent. Restart them.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 0,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "color": {
                "mode": "thresholds"
              },
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "red",
                    "value": 1
                  }
                ]
              }
            },
            "overrides": []
          },
          "options": {
            "colorMode": "value",
            "graphMode": "none",
            "reduceOptions": {
              "calcs": ["lastNotNull"],
              "fields": "",
              "values": false
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum(stellar_peer_webhook_pods_without_agent{cluster=~\"$cluster\"}) or vector(0)",
              "legendFormat": "pods"
            }
          ]
        },
        {
          "id": 6,
          "type": "stat",
          "title": "Outdated agents",
          "description": "Pods whose agent has another version, image or setting than new pods get.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 20,
            "y": 0,
            "w": 4,
            "h": 4
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "color": {
                "mode": "thresholds"
              },
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "green",
                    "value": null
                  },
                  {
                    "color": "orange",
                    "value": 1
                  }
                ]
              }
            },
            "overrides": []
          },
          "options": {
            "colorMode": "value",
            "graphMode": "none",
            "reduceOptions": {
              "calcs": ["lastNotNull"],
              "fields": "",
              "values": false
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum(stellar_peer_webhook_pods_with_other_agent{cluster=~\"$cluster\"}) or vector(0)",
              "legendFormat": "pods"
            }
          ]
        },
        {
          "id": 7,
          "type": "state-timeline",
          "title": "What is wrong, and since when",
          "description": "Normally empty. Short bars appear when a validator starts or the leader changes. For longer ones, see docs/troubleshooting.md.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 4,
            "w": 24,
            "h": 11
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "color": {
                "mode": "thresholds"
              },
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "red",
                    "value": null
                  }
                ]
              }
            },
            "overrides": []
          },
          "options": {
            "showValue": "auto",
            "mergeValues": true,
            "rowHeight": 0.8,
            "legend": {
              "showLegend": false
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "stellar_peer_agent_publish_withholding{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} > 0",
              "legendFormat": "list withheld, {{reason}}: {{namespace}}/{{pod}}"
            },
            {
              "refId": "B",
              "expr": "max by (cluster, namespace, pod, reason) (stellar_peer_agent_list_refused{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} or stellar_peer_agent_document_refused{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}) > 0",
              "legendFormat": "list refused, {{reason}}: {{namespace}}/{{pod}}"
            },
            {
              "refId": "I",
              "expr": "stellar_peer_agent_list_differs_seconds{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} > 600",
              "legendFormat": "list differs: {{namespace}}/{{pod}}"
            },
            {
              "refId": "J",
              "expr": "stellar_peer_agent_peers_source{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\",source!=\"picture\"} > 0",
              "legendFormat": "peers from the {{source}}: {{namespace}}/{{pod}}"
            },
            {
              "refId": "C",
              "expr": "max by (namespace, pod) (stellar_peer_agent_discovery_failing{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}) > 0",
              "legendFormat": "API not followed: {{namespace}}/{{pod}}"
            },
            {
              "refId": "D",
              "expr": "(stellar_peer_agent_core_healthy{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} == 0) + 1",
              "legendFormat": "Core not healthy: {{namespace}}/{{pod}}"
            },
            {
              "refId": "E",
              "expr": "stellar_peer_agent_peers{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\",state=\"planned\"} - ignoring(state) stellar_peer_agent_peers{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\",state=\"connected\"} > 0",
              "legendFormat": "peers not connected: {{namespace}}/{{pod}}"
            },
            {
              "refId": "K",
              "expr": "stellar_peer_agent_core_quorum_fail_at{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} == 1",
              "legendFormat": "one more failure stops Core: {{namespace}}/{{pod}}"
            },
            {
              "refId": "F",
              "expr": "stellar_peer_webhook_pods_without_agent{cluster=~\"$cluster\"} > 0",
              "legendFormat": "pods without an agent: {{exported_namespace}}"
            },
            {
              "refId": "L",
              "expr": "stellar_peer_webhook_pods_not_listed{cluster=~\"$cluster\"} > 0",
              "legendFormat": "pods not listed: {{exported_namespace}}"
            },
            {
              "refId": "M",
              "expr": "stellar_peer_agent_no_peers{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} > 0",
              "legendFormat": "given no peer: {{namespace}}/{{pod}}"
            },
            {
              "refId": "N",
              "expr": "stellar_peer_agent_shared_node_ids{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} > 0",
              "legendFormat": "sees a node id twice: {{namespace}}/{{pod}}"
            },
            {
              "refId": "O",
              "expr": "stellar_peer_agent_core_peers_sharing_address{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} > 0",
              "legendFormat": "peers share an address: {{namespace}}/{{pod}}"
            },
            {
              "refId": "G",
              "expr": "stellar_peer_webhook_missing_service_accounts{cluster=~\"$cluster\"} > 0",
              "legendFormat": "service accounts missing: {{exported_namespace}}"
            },
            {
              "refId": "H",
              "expr": "stellar_peer_webhook_unprovisioned_objects{cluster=~\"$cluster\"} > 0",
              "legendFormat": "copies or rights, {{kind}}"
            }
          ]
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Validators seen",
          "description": "Validators in each network, according to the agent that sees the most.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 15,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (network) (stellar_peer_agent_picture_peers{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"})",
              "legendFormat": "{{network}}"
            }
          ]
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "Cores",
          "description": "Cores that are in sync and close ledgers, among those whose agent is scraped.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 15,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "count(stellar_peer_agent_core_healthy{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"})",
              "legendFormat": "all"
            },
            {
              "refId": "B",
              "expr": "sum(stellar_peer_agent_core_healthy{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"})",
              "legendFormat": "healthy"
            }
          ]
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Peers of all Cores",
          "description": "The lines for planned and connected peers should overlap.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 23,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (state) (stellar_peer_agent_peers{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"})",
              "legendFormat": "{{state}}"
            }
          ]
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "From change to connection",
          "description": "Median and 99th percentile of the last 15 minutes: the time from a change of peers until Core has all planned connections.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 23,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "histogram_quantile(0.5, sum by (le) (rate(stellar_peer_agent_confirmation_seconds_bucket{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}[15m])))",
              "legendFormat": "p50"
            },
            {
              "refId": "B",
              "expr": "histogram_quantile(0.99, sum by (le) (rate(stellar_peer_agent_confirmation_seconds_bucket{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}[15m])))",
              "legendFormat": "p99"
            }
          ]
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Age of each agent's API data",
          "description": "Time since each agent last confirmed its data with the API server. Up to 30 s is normal. After 70 s, the agent uses the mounted list if that is newer.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 31,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "stellar_peer_agent_picture_age_seconds{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}",
              "legendFormat": "{{namespace}}/{{pod}}"
            }
          ]
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Mounted list differs from the API",
          "description": "How long each agent's mounted list has differed from what the API shows. Up to 90 s after a change is normal.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 31,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "stellar_peer_agent_list_differs_seconds{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}",
              "legendFormat": "{{namespace}}/{{pod}}"
            }
          ]
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Lists written",
          "description": "Attempts to write the ConfigMap, by result.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 39,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (result) (increase(stellar_peer_agent_publish_attempts_total{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}[$__rate_interval]))",
              "legendFormat": "{{result}}"
            }
          ]
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "Lists withheld and refused",
          "description": "Leaders that withhold the list, and agents that reject it, by reason.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 39,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (reason) (stellar_peer_agent_publish_withholding{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"})",
              "legendFormat": "withheld: {{reason}}"
            },
            {
              "refId": "B",
              "expr": "sum by (reason) (max by (cluster, namespace, pod, reason) (stellar_peer_agent_list_refused{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"} or stellar_peer_agent_document_refused{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}))",
              "legendFormat": "refused: {{reason}}"
            }
          ]
        },
        {
          "id": 16,
          "type": "timeseries",
          "title": "Dials and reloads",
          "description": "Requests that agents sent to their Cores.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 47,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (result) (increase(stellar_peer_agent_core_dials_total{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}[$__rate_interval]))",
              "legendFormat": "dials {{result}}"
            },
            {
              "refId": "B",
              "expr": "sum by (result) (increase(stellar_peer_agent_core_reloads_total{cluster=~\"$cluster\",namespace=~\"$namespace\",network=~\"$network\"}[$__rate_interval]))",
              "legendFormat": "reloads {{result}}"
            }
          ]
        },
        {
          "id": 17,
          "type": "timeseries",
          "title": "Pods reviewed",
          "description": "What the webhook did with pods, and why.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 47,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (action, reason) (increase(stellar_peer_webhook_reviews_total{cluster=~\"$cluster\"}[$__rate_interval]))",
              "legendFormat": "{{action}} {{reason}}"
            }
          ]
        },
        {
          "id": 18,
          "type": "timeseries",
          "title": "Time to review a pod",
          "description": "Median and 99th percentile of the last 15 minutes, in the webhook.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 55,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "histogram_quantile(0.5, sum by (le) (rate(stellar_peer_webhook_review_duration_seconds_bucket{cluster=~\"$cluster\"}[15m])))",
              "legendFormat": "p50"
            },
            {
              "refId": "B",
              "expr": "histogram_quantile(0.99, sum by (le) (rate(stellar_peer_webhook_review_duration_seconds_bucket{cluster=~\"$cluster\"}[15m])))",
              "legendFormat": "p99"
            }
          ]
        },
        {
          "id": 19,
          "type": "timeseries",
          "title": "Objects not provisioned",
          "description": "Copies, bindings and policies that can't be written (failed), or whose name another object has (foreign).",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 55,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (kind) (stellar_peer_webhook_unprovisioned_objects{cluster=~\"$cluster\"})",
              "legendFormat": "{{kind}}"
            }
          ]
        }
      ]
    }

---
# Source: stellar-peer-discovery/templates/static-peers.yaml
# Running agents watch this, and can't write it. It exists also without peers, so that the last one can be removed.
apiVersion: v1
kind: ConfigMap
metadata:
  name: "stellar-peers-static"
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: static-peers
data:
  staticPeers: "10.0.0.1:11625\n10.0.0.2:11625"

---
# Source: stellar-peer-discovery/templates/rbac-agent.yaml
# What agents may do. Nobody has these roles by installation: the provisioner binds them to the service accounts of
# injected pods, and to no others.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: peers-agent
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: agent
rules:
  # Find validators.
  - apiGroups: [stellar.org]
    resources: [stellarnodes]
    verbs: [get, list, watch]
  # Read their addresses. Unlike pods, slices hold no secrets.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
  # Read the load balancers that validators advertise.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  # See which namespaces are enabled.
  - apiGroups: [""]
    # Also with agent.discovery.namespaces all: pods injected earlier still watch them.
    resources: [namespaces]
    verbs: [list, watch]

---
# Source: stellar-peer-discovery/templates/rbac-agent.yaml
# Bound in each enabled namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: peers-agent-events
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: agent
rules:
  # Report on its own pod.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]

---
# Source: stellar-peer-discovery/templates/rbac-viewer.yaml
# What `kubectl stellar-peers` reads. Bind it to the people who look after validators.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: peers-viewer
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: viewer
rules:
  # Find releases.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    verbs: [list]
  # Read the webhook's settings and state.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get]
  # Find validators whose pods can't be created.
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [list]
  # Find validators that are not listed.
  - apiGroups: [stellar.org]
    resources: [stellarnodes]
    verbs: [list]
  # Count addresses.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  # See which pods have an agent, and why others have none.
  - apiGroups: [""]
    resources: [namespaces, pods, events, limitranges, resourcequotas]
    verbs: [get, list]
  # Find policies that block the API server.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
  # Read the list and its copies.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers"]
    verbs: [get, list]
  # See who leads.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: ["stellar-peers"]
    verbs: [get]
  # Read logs, and ask agents for their state. This reaches any HTTP server of any pod.
  - apiGroups: [""]
    resources: [pods/log, pods/proxy]
    verbs: [get]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: webhook
rules:
  # With webhook.tls.source own: write its caBundle.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: ["peers"]
    verbs: [get, list, watch, patch]
  # Report pods without an agent.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
  # See which namespaces are enabled.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  # Fit the agent's resources to them.
  - apiGroups: [""]
    resources: [limitranges, resourcequotas]
    verbs: [list, watch]
  # Find injected pods' service accounts, and pods without an agent.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  # Report missing accounts.
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get]
  # With provisioner.networkPolicy.enabled: let agents reach the API server.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch, create]
  # Repair and remove that policy.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    resourceNames: [peer-agent]
    verbs: [get, update, delete]
  # With provisioner.remediation evict: replace pods without an agent.
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # Create the list and its copies.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  # Repair them, and remove copies.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, update, delete]
  # Show agents the addresses of validators.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch, create]
  # Repair and remove those Services.
  - apiGroups: [""]
    resources: [services]
    resourceNames: [stellar-validators, stellar-validators-2, stellar-validators-3, stellar-validators-4, stellar-validators-5, stellar-validators-6, stellar-validators-7, stellar-validators-8, stellar-validators-9, stellar-validators-10, stellar-validators-11, stellar-validators-12, stellar-validators-13, stellar-validators-14, stellar-validators-15, stellar-validators-16]
    verbs: [get, update, delete]
  # Grant agents their rights.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [list, watch, create]
  # Change or revoke rights to Events.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    resourceNames: ["peers-agent-events"]
    verbs: [get, update, delete]
  # Let agents read validators.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterrolebindings]
    verbs: [get, list, watch, create, update, delete]
  # Bind these roles only.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: ["peers-agent", "peers-agent-events"]
    verbs: [bind]

---
# Source: stellar-peer-discovery/templates/rbac-viewer.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: peers-viewer
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: viewer
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: peers-viewer
subjects:
  - kind: ServiceAccount
    name: peers
    namespace: stellar-system

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: webhook
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: peers
subjects:
  - kind: ServiceAccount
    name: peers
    namespace: stellar-system

---
# Source: stellar-peer-discovery/templates/rbac-agent.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: peers-agent
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: agent
rules:
  # Publish the list as leader.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, patch]
  # Follow the static peers.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers-static"]
    verbs: [list, watch]
  # Elect the leader.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, update]

---
# Source: stellar-peer-discovery/templates/rbac-agent.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: peers-agent-list
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: agent
rules:
  # Publish the list as leader.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, patch]
  # Follow the static peers.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers-static"]
    verbs: [list, watch]
  # Elect the leader.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, update]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: webhook
rules:
  # With webhook.tls.source own: create the CA.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  # Renew the CA.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: ["peers-ca"]
    verbs: [get, list, watch, update, delete]
  # With provisioner.linkedClusters: find the way to those clusters.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames:
      - stellar-peers-link-east
      - stellar-peers-link-west
    verbs: [get, list, watch]
  # With provisioner.linkedClusters: mirror their validators.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, update, delete]
  # With provisioner.linkedClusters: have the slices deleted with their Services.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  # Create missing Leases.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  # Elect the provisioner; repair the agents' Lease.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: ["stellar-peers-provisioner", "stellar-peers"]
    verbs: [get, list, watch, update]
  # Change or revoke rights to the list and Lease.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [get, update, delete]
  # Bind these roles only.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles]
    resourceNames: ["peers-agent", "peers-agent-list"]
    verbs: [bind]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: webhook
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: peers
subjects:
  - kind: ServiceAccount
    name: peers
    namespace: stellar-system

---
# Source: stellar-peer-discovery/templates/linked-clusters.yaml
# Headless and without a selector: the provisioner writes its EndpointSlices, which are deleted with it.
apiVersion: v1
kind: Service
metadata:
  name: stellar-peers-east
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: linked-cluster
    peer-discovery.stellar.org/cluster: "east"
spec:
  clusterIP: None
  ports:
    - name: peer
      port: 11625
      protocol: TCP

---
# Source: stellar-peer-discovery/templates/linked-clusters.yaml
# Headless and without a selector: the provisioner writes its EndpointSlices, which are deleted with it.
apiVersion: v1
kind: Service
metadata:
  name: stellar-peers-west
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: linked-cluster
    peer-discovery.stellar.org/cluster: "west"
spec:
  clusterIP: None
  ports:
    - name: peer
      port: 11625
      protocol: TCP

---
# Source: stellar-peer-discovery/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: webhook
  annotations:
    a: b
spec:
  type: ClusterIP
  ipFamilyPolicy: PreferDualStack
  ipFamilies:
    - IPv4
  selector:
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/component: webhook
  ports:
    - name: https
      port: 443
      targetPort: https
      protocol: TCP
    - name: health
      port: 8080
      targetPort: health
      protocol: TCP

---
# Source: stellar-peer-discovery/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: webhook
spec:
  replicas: 2
  revisionHistoryLimit: 3
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: stellar-peer-discovery
      app.kubernetes.io/instance: stellar-peer-discovery
      app.kubernetes.io/component: webhook
  template:
    metadata:
      labels:
        app.kubernetes.io/component: webhook
        app.kubernetes.io/instance: stellar-peer-discovery
        app.kubernetes.io/name: stellar-peer-discovery
        istio.io/dataplane-mode: none
        kuma.io/sidecar-injection: disabled
        peer-discovery.stellar.org/webhook: "true"
        sidecar.istio.io/inject: "false"
        team: core
    spec:
      serviceAccountName: peers
      automountServiceAccountToken: true
      enableServiceLinks: false
      # The drain delay, then what is being answered.
      terminationGracePeriodSeconds: 30
      imagePullSecrets:
        - name: shared.secret
        - name: pull
      priorityClassName: system-cluster-critical
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: webhook
          image: registry.example/stellar-peer-discovery/webhook@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
            
            - name: WEBHOOK_ENABLED
              value: "true"
            - name: POLICY_PARAMETER
              value: ""
            - name: WEBHOOK_CONFIGURATION
              value: "peers"
            - name: SERVICE_NAME
              value: "peers"
            - name: SERVICE_NAMESPACE
              value: "stellar-system"
            - name: CA_SECRET
              value: "peers-ca"
            - name: CERTIFICATE_DIR
              value: ""
            - name: CERTIFICATE_NAMES
              value: ""
            - name: WEBHOOK_ADDRESS
              value: "[::]:10250"
            - name: HEALTH_ADDRESS
              value: "[::]:8080"
            - name: LOG_LEVEL
              value: "info"
            - name: DRAIN_DELAY
              value: "1s"
            - name: NAMESPACE_SELECTOR
              value: "peer-discovery.stellar.org/injection=enabled,tenant=blue,kubernetes.io/metadata.name notin (kube-system,kube-public,kube-node-lease),control-plane notin (true),kubernetes.azure.com/managedby notin (aks),!batch"
            - name: POD_SELECTOR
              value: ""
            - name: COMMON_LABELS
              value: "{\"team\":\"core\"}"
            - name: COMMON_ANNOTATIONS
              value: "{}"
            - name: PROVISIONER_ENABLED
              value: "true"
            - name: PROVISIONER_LEASE
              value: "stellar-peers-provisioner"
            - name: AGENT_API_PORTS
              value: "443,6443"
            - name: REMEDIATION
              value: "evict"
            - name: LINKED_CLUSTERS
              value: "east,west"
            - name: AGENT_CLUSTER_ROLE
              value: "peers-agent"
            - name: AGENT_PEERS_ROLE
              value: "peers-agent"
            - name: AGENT_LIST_ROLE
              value: "peers-agent-list"
            - name: AGENT_EVENTS_ROLE
              value: "peers-agent-events"
            - name: AGENT_IMAGE
              value: "registry.example/stellar-peer-discovery/agent:0.4.0"
            - name: AGENT_IMAGE_PULL_POLICY
              value: "IfNotPresent"
            - name: AGENT_CPU_REQUEST
              value: "10m"
            - name: AGENT_CPU_LIMIT
              value: "100m"
            - name: AGENT_MEMORY_REQUEST
              value: "64Mi"
            - name: AGENT_MEMORY_LIMIT
              value: "128Mi"
            - name: AGENT_EPHEMERAL_STORAGE_REQUEST
              value: "32Mi"
            - name: AGENT_EPHEMERAL_STORAGE_LIMIT
              value: "128Mi"
            - name: AGENT_RUN_AS_USER
              value: "65532"
            - name: AGENT_CORE_HTTP_PORT
              value: "11626"
            - name: AGENT_CORE_PEER_PORT
              value: "11625"
            - name: AGENT_HEALTH_PORT
              value: "11627"
            - name: AGENT_POLL_INTERVAL
              value: "30s"
            - name: AGENT_DISCOVERY_SOURCE
              value: "auto"
            - name: AGENT_DISCOVERY_SELECTOR
              value: "stellar.org/node-type=Validator"
            - name: AGENT_DISCOVERY_NAMESPACES
              value: "all"
            - name: AGENT_STATIC_PEERS
              value: "10.0.0.1:11625,10.0.0.2:11625"
            - name: AGENT_RELOAD
              value: "auto"
            - name: AGENT_RELOAD_PATH
              value: "/http-command?admin=true&command=config-reload"
            - name: AGENT_MAX_DIALED_PEERS
              value: "8"
            - name: AGENT_DROP_PEERS
              value: "auto"
            - name: AGENT_READINESS
              value: "false"
            - name: AGENT_LOG_LEVEL
              value: "info"
            - name: SIDECAR_MODE
              value: "auto"
            - name: REJECT_INVALID
              value: "true"
            - name: PEERS_NAMESPACE
              value: "stellar-system"
            - name: PEERS_CONFIGMAP
              value: "stellar-peers"
            - name: PEERS_LEASE
              value: "stellar-peers"
            - name: NODE_OPTIONS
              value: --enable-source-maps
          ports:
            - name: https
              containerPort: 10250
              protocol: TCP
            - name: health
              containerPort: 8080
              protocol: TCP
          # Before the process is told to end: the API server stops calling it meanwhile. No shell is needed.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            failureThreshold: 30
            periodSeconds: 2
            timeoutSeconds: 1
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            failureThreshold: 6
            initialDelaySeconds: 5
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            failureThreshold: 2
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 96Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - mountPath: /scratch
              name: scratch
      volumes:
        - emptyDir:
            medium: Memory
          name: scratch
      nodeSelector:
        kubernetes.io/os: linux
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: stellar-peer-discovery
              app.kubernetes.io/instance: stellar-peer-discovery
              app.kubernetes.io/component: webhook

---
# Source: stellar-peer-discovery/templates/mutatingwebhookconfiguration.yaml
# The webhook itself writes clientConfig.caBundle, by server-side apply under a name of its own: it stands in no file, so
# that no upgrade and no GitOps tool takes it away.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: webhook
  annotations:
    a: b
webhooks:
  - name: inject.peer-discovery.stellar.org
    clientConfig:
      service:
        namespace: stellar-system
        name: peers
        path: /mutate
        port: 443
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    timeoutSeconds: 30
    # Another webhook may add containers after this one.
    reinvocationPolicy: IfNeeded
    matchPolicy: Equivalent
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
        scope: Namespaced
    namespaceSelector:
      matchLabels:
        peer-discovery.stellar.org/injection: enabled
        tenant: blue
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-public, kube-node-lease]
        - key: control-plane
          operator: NotIn
          values: ["true"]
        - key: kubernetes.azure.com/managedby
          operator: NotIn
          values: [aks]
        - key: batch
          operator: DoesNotExist
    objectSelector:
      {}
    # Pods that are none of ours never reach the webhook.
    matchConditions:
      - name: not-disabled
        expression: >-
          !has(object.metadata.labels) ||
          !('peer-discovery.stellar.org/injection' in object.metadata.labels) ||
          object.metadata.labels['peer-discovery.stellar.org/injection'].lowerAscii() != 'disabled'
      - name: validator-or-asked-for
        expression: >-
          has(object.metadata.labels) && (
          'peer-discovery.stellar.org/injection' in object.metadata.labels ||
          ('stellar.org/node-type' in object.metadata.labels &&
          object.metadata.labels['stellar.org/node-type'].lowerAscii() == 'validator'))
      - name: not-a-mirror-pod
        expression: >-
          !has(object.metadata.annotations) ||
          !('kubernetes.io/config.mirror' in object.metadata.annotations)

---
# Source: stellar-peer-discovery/templates/monitoring.yaml
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: peers-agent
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      peer-discovery.stellar.org/injected: "true"
  # Several times what an agent has: any pod can bear that label.
  sampleLimit: 1000
  labelLimit: 64
  labelNameLengthLimit: 256
  labelValueLengthLimit: 1024
  podMetricsEndpoints:
    - port: agent-http
      path: /metrics
      interval: 30s
      honorLabels: true
      metricRelabelings:
        - action: keep
          regex: (stellar_peer_agent|process|nodejs)_.*
          sourceLabels:
          - __name__
        - action: replace
          regex: ^$
          replacement: stellar-system
          sourceLabels:
          - installation
          targetLabel: installation
        - action: keep
          regex: stellar-system
          sourceLabels:
          - installation
        - action: replace
          regex: =(.*)
          replacement: $1
          sourceLabels:
          - target_cluster
          targetLabel: cluster
        - action: labeldrop
          regex: target_cluster
        - action: labeldrop
          regex: phase
      relabelings:
        - replacement: blue
          targetLabel: cluster
        - sourceLabels: [cluster]
          action: replace
          targetLabel: target_cluster
          replacement: =$1
    # In pods on their node's network the agent declares no port, which would be one of the node's: Prometheus shows such a
    # container once, by its pod's address alone.
    - path: /metrics
      interval: 30s
      honorLabels: true
      metricRelabelings:
        - action: keep
          regex: (stellar_peer_agent|process|nodejs)_.*
          sourceLabels:
          - __name__
        - action: replace
          regex: ^$
          replacement: stellar-system
          sourceLabels:
          - installation
          targetLabel: installation
        - action: keep
          regex: stellar-system
          sourceLabels:
          - installation
        - action: replace
          regex: =(.*)
          replacement: $1
          sourceLabels:
          - target_cluster
          targetLabel: cluster
        - action: labeldrop
          regex: target_cluster
        - action: labeldrop
          regex: phase
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_container_name, __meta_kubernetes_pod_container_port_number]
          action: keep
          regex: peer-agent;
        - action: replace
          targetLabel: __tmp_port
          replacement: "11627"
        - sourceLabels: [__meta_kubernetes_pod_annotation_peer_discovery_stellar_org_health_port]
          action: replace
          regex: ([0-9]+)
          targetLabel: __tmp_port
          replacement: $1
        - sourceLabels: [__meta_kubernetes_pod_ip, __tmp_port]
          action: replace
          regex: ([^:]+);(.+)
          targetLabel: __address__
          replacement: $1:$2
        - sourceLabels: [__meta_kubernetes_pod_ip, __tmp_port]
          action: replace
          regex: (.+:.*);(.+)
          targetLabel: __address__
          replacement: "[$1]:$2"
        - replacement: blue
          targetLabel: cluster
        - sourceLabels: [cluster]
          action: replace
          targetLabel: target_cluster
          replacement: =$1

---
# Source: stellar-peer-discovery/templates/monitoring.yaml
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
spec:
  groups:
    - name: peers
      # Any pod can show series as an agent's. Alerts keep its target's labels, and of its own only known values.
      # The annotation `runbook` is deprecated: use `runbook_url`.
      rules:
        - alert: StellarPeerWebhookAbsent
          # Also where one Prometheus scrapes several clusters, and one of them has agents alone.
          expr: >-
            (count by (cluster) (stellar_peer_agent_build_info{installation="stellar-system"}) unless
            count by (cluster) (stellar_peer_webhook_build_info{installation="stellar-system",namespace="stellar-system"})) or
            on () absent(stellar_peer_webhook_build_info{installation="stellar-system",namespace="stellar-system"})
          for: 5m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerwebhookabsent
            runbook: docs/troubleshooting.md#stellarpeerwebhookabsent
            summary: No replica of the peer discovery webhook is scraped.
            description: >-
              Validator pods created now have no agent, and newly labelled namespaces get neither list nor rights; running
              agents are not affected. Look at `kubectl -n stellar-system describe deployment peers`.
        - alert: StellarPeerCertificateExpiring
          expr: min by (cluster, pod) (stellar_peer_webhook_certificate_expiry_seconds{installation="stellar-system",namespace="stellar-system"}) < 1209600
          for: 30m
          labels:
            severity: critical
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeercertificateexpiring
            runbook: docs/troubleshooting.md#stellarpeercertificateexpiring
            summary: "The webhook's certificate in {{ $labels.pod }} expires soon."
            description: >-
              It should have been renewed already. Once it is over, validator pods are made without an agent, or refused with
              failurePolicy Fail. The webhook's log line with event tls.failed says why; with cert-manager look at
              `kubectl -n stellar-system describe certificate peers`.
        - alert: StellarPeerNobodyProvisions
          expr: max by (cluster) (stellar_peer_webhook_provisioning{installation="stellar-system",namespace="stellar-system"}) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeernobodyprovisions
            runbook: docs/troubleshooting.md#stellarpeernobodyprovisions
            summary: No replica of the webhook provisions.
            description: >-
              Newly labelled namespaces get neither list nor rights, and copies of the list do not follow. Look at
              `kubectl -n stellar-system describe lease stellar-peers-provisioner`, and at the webhook's
              log for why none can take it.
        - alert: StellarPeerLinkStale
          expr: min by (cluster, link) (stellar_peer_webhook_link_age_seconds{installation="stellar-system",namespace="stellar-system"}) > 300
          for: 5m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerlinkstale
            runbook: docs/troubleshooting.md#stellarpeerlinkstale
            summary: "The list of linked cluster {{ $labels.link }} has not been current for {{ $value | humanizeDuration }}."
            description: >-
              The validators known from there stay peers; changes do not arrive. The Event LinkFailing of Service
              stellar-peers-{{ $labels.link }} and `kubectl stellar-peers status` say why.
        - alert: StellarPeerNoLeader
          expr: max by (cluster) (stellar_peer_agent_leader{installation="stellar-system"}) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeernoleader
            runbook: docs/troubleshooting.md#stellarpeernoleader
            summary: No agent publishes the list of peers.
            description: >-
              Changes are not published. Agents that see the API connect their Cores all the same; those that do not go on with
              the mounted list. Look at `kubectl -n stellar-system describe lease stellar-peers`, and
              at an agent's log for why it can't take the lease.
        - alert: StellarPeerDiscoveryFailing
          expr: max by (cluster, namespace, pod) (stellar_peer_agent_discovery_failing{installation="stellar-system"}) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerdiscoveryfailing
            runbook: docs/troubleshooting.md#stellarpeerdiscoveryfailing
            summary: "Agent {{ $labels.namespace }}/{{ $labels.pod }} can't see the validators."
            description: >-
              It goes on with what it saw last, or with the mounted list once that is newer. A lasting 403 means that its
              rights are missing: look for RoleBindings and ClusterRoleBindings of its namespace, and at the provisioner's
              log. Otherwise a NetworkPolicy may cut it off from the API server.
        - alert: StellarPeerPublishingWithheld
          # Leaders that see only a part, or can't read the list, take turns. Only agents of commit 0eaf7cd say too-large.
          expr: >-
            max by (cluster, reason) (max_over_time(stellar_peer_agent_publish_withholding{installation="stellar-system",
            reason=~"shrinking|epoch-behind|other-writer|no-picture|confined|no-configmap|too-large"}[5m])) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerpublishingwithheld
            runbook: docs/troubleshooting.md#stellarpeerpublishingwithheld
            summary: "The leading agent does not publish: {{ $labels.reason }}."
            description: >-
              The list stays as it is. The leader's log line with event peers.withheld says why; `kubectl stellar-peers status`
              names it.
        - alert: StellarPeerPublicationRefused
          expr: sum by (cluster) (increase(stellar_peer_agent_publish_attempts_total{installation="stellar-system",result="refused"}[10m])) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerpublicationrefused
            runbook: docs/troubleshooting.md#stellarpeerpublicationrefused
            summary: The API server refuses the list of peers.
            description: >-
              Agents that see the API connect their Cores all the same; the list stays as it is. The Event PublicationRefused
              on an agent's pod, and its log line with event peers.refused, have the server's own words: missing rights, a
              policy, a quota, an immutable ConfigMap.
        - alert: StellarPeerListFull
          expr: max by (cluster) (stellar_peer_agent_picture_omissions{installation="stellar-system",reason="list-full"}) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerlistfull
            runbook: docs/troubleshooting.md#stellarpeerlistfull
            summary: "The list of peers is full: {{ $value }} validators are left out."
            description: >-
              A ConfigMap holds 1 MiB. Validators of the namespaces that hold most of it are left out, by every agent alike,
              and no Core is connected to them. `/status` of an agent names them under discovery.omissions.
        - alert: StellarPeerPodsWithoutAgent
          expr: sum by (cluster, exported_namespace, namespace) (stellar_peer_webhook_pods_without_agent{installation="stellar-system",namespace="stellar-system"}) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerpodswithoutagent
            runbook: docs/troubleshooting.md#stellarpeerpodswithoutagent
            summary: Validator pods in enabled namespaces have no agent.
            description: >-
              They were made while the webhook was away, or before their namespace was labelled. Each has an Event
              AgentMissing: run `kubectl stellar-peers rollout --restart`, or set provisioner.remediation to evict.
        - alert: StellarPeerValidatorNotListed
          # A validator with only a hostname is never listed, and agents dial it all the same.
          expr: >-
            sum by (cluster, exported_namespace, namespace) (stellar_peer_webhook_pods_not_listed{installation="stellar-system",namespace="stellar-system"}) > 0 unless on (cluster)
            sum by (cluster) (stellar_peer_webhook_pods_not_listed{installation="stellar-system",namespace="stellar-system"}) <=
            max by (cluster) (stellar_peer_agent_picture_omissions{installation="stellar-system",reason="hostname-only"})
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeervalidatornotlisted
            runbook: docs/troubleshooting.md#stellarpeervalidatornotlisted
            summary: Running validator pods are not in the list of peers.
            description: >-
              Other Cores may not connect to them. Each has an Event ValidatorNotListed, and `kubectl stellar-peers status` gives
              its reason and the fix.
        - alert: StellarPeerNoPeers
          expr: max by (cluster, namespace, pod) (stellar_peer_agent_no_peers{installation="stellar-system"}) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeernopeers
            runbook: docs/troubleshooting.md#stellarpeernopeers
            summary: "The Core of {{ $labels.namespace }}/{{ $labels.pod }} is given no peer, although there are other validators."
            description: >-
              It may look healthy through peers from its own configuration. `kubectl stellar-peers status` gives the reason and
              the fix.
        - alert: StellarPeerNodeIdShared
          expr: max by (cluster) (stellar_peer_agent_shared_node_ids{installation="stellar-system"}) > 0
          for: 10m
          labels:
            severity: critical
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeernodeidshared
            runbook: docs/troubleshooting.md#stellarpeernodeidshared
            summary: Several pods run Core with one seed.
            description: >-
              Both may vote in the name of one validator. One is often in a restored copy of a namespace.
              `kubectl stellar-peers status` names the pods.
        - alert: StellarPeerAddressShared
          expr: max by (cluster, namespace, pod) (stellar_peer_agent_core_peers_sharing_address{installation="stellar-system"}) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeeraddressshared
            runbook: docs/troubleshooting.md#stellarpeeraddressshared
            summary: "The Core of {{ $labels.namespace }}/{{ $labels.pod }} sees several peers at one address."
            description: >-
              It sends each message to only one of them. Exclude Core's peer port from the proxy of the service mesh.
        - alert: StellarPeerUnprovisioned
          expr: max by (cluster, kind) (stellar_peer_webhook_unprovisioned_objects{installation="stellar-system",namespace="stellar-system"}) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerunprovisioned
            runbook: docs/troubleshooting.md#stellarpeerunprovisioned
            summary: "{{ $value }} copies or rights of agents are not as they should be: {{ $labels.kind }}."
            description: >-
              failed: they can't be written, for instance because of a quota. foreign: something else has their name; rename
              or delete it. contested: another client keeps changing or deleting them. unbound: service accounts beyond 500 in one
              namespace. Events ProvisioningFailed, ForeignObject, ObjectContested and TooManyServiceAccounts in those
              namespaces name them, and so do the webhook's log lines with event provision.failed, provision.foreign,
              provision.contested and provision.crowded.
        - alert: StellarPeerServiceAccountMissing
          expr: max by (cluster, exported_namespace, namespace) (stellar_peer_webhook_missing_service_accounts{installation="stellar-system",namespace="stellar-system"}) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerserviceaccountmissing
            runbook: docs/troubleshooting.md#stellarpeerserviceaccountmissing
            summary: The service account of validators' pods does not exist.
            description: >-
              The API server refuses their agents' tokens: they go on with the mounted list alone. Create the account again,
              then run `kubectl stellar-peers rollout --restart=all -n NAMESPACE`. Each has an Event ServiceAccountMissing.
        - alert: StellarPeerCoreNotConnected
          expr: >-
            max by (cluster, namespace, pod) (stellar_peer_agent_peers{installation="stellar-system",state="connected"}) <
            max by (cluster, namespace, pod) (stellar_peer_agent_peers{installation="stellar-system",state="planned"})
          for: 30m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeercorenotconnected
            runbook: docs/troubleshooting.md#stellarpeercorenotconnected
            summary: "The Core of {{ $labels.namespace }}/{{ $labels.pod }} does not reach all peers that it was given."
            description: >-
              Those peers are down, a NetworkPolicy keeps Core's peer port closed between them, or Core has no free slot
              for them. `/status` of the agent names them and how often they were tried; Core itself runs on.
        - alert: StellarPeerNetworkStopped
          # Agents before 0.4.0 show only whether their Core is healthy. It fires for each namespace, because a pod can
          # report any number of networks.
          expr: >-
            count by (cluster, namespace) (stellar_peer_agent_core_stalled{installation="stellar-system"} == 1
            unless on (cluster, network) (stellar_peer_agent_core_stalled{installation="stellar-system"} == 0
            or on (cluster, network) stellar_peer_agent_core_healthy{installation="stellar-system"} == 1)) > 0
          for: 2m
          labels:
            severity: critical
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeernetworkstopped
            runbook: docs/troubleshooting.md#stellarpeernetworkstopped
            summary: "The network of {{ $value }} Cores in namespace {{ $labels.namespace }} closes no ledgers."
            description: >-
              Too few validators of their quorum sets take part. `kubectl stellar-peers status` says since when, who is missing,
              and why.
        - alert: StellarPeerQuorumAtRisk
          expr: count by (cluster, namespace) (stellar_peer_agent_core_quorum_fail_at{installation="stellar-system"} == 1) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerquorumatrisk
            runbook: docs/troubleshooting.md#stellarpeerquorumatrisk
            summary: "One more failure stops {{ $value }} validators in namespace {{ $labels.namespace }}."
            description: >-
              Their quorum sets can't lose another validator. `kubectl stellar-peers status` names those that are missing.
        - alert: StellarPeerCoreUnhealthy
          expr: count by (cluster, namespace) (stellar_peer_agent_core_healthy{installation="stellar-system"} == 0) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeercoreunhealthy
            runbook: docs/troubleshooting.md#stellarpeercoreunhealthy
            summary: "{{ $value }} validators in namespace {{ $labels.namespace }} are not healthy."
            description: >-
              Their Cores close no ledgers, or do not answer. If it is most of them, the network has halted. A Core that catches
              up after a long pause can take longer. `kubectl stellar-peers status` names them, with the reason.
        - alert: StellarPeerListDiffers
          expr: count by (cluster, namespace) (stellar_peer_agent_list_differs_seconds{installation="stellar-system"} > 600)
          for: 1m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerlistdiffers
            runbook: docs/troubleshooting.md#stellarpeerlistdiffers
            summary: "In namespace {{ $labels.namespace }} the mounted list has differed for ten minutes from what {{ $value }} agents see."
            description: >-
              Their Cores are connected by what they see. The list is outdated for those who need it: agents that can't see the API, and
              programs that read it. Either no agent publishes it, or the namespace's copy or the kubelet's files do not
              follow: `kubectl stellar-peers status` shows which.
        - alert: StellarPeerListRejected
          expr: max by (cluster, namespace, pod) (max_over_time(stellar_peer_agent_list_refused{installation="stellar-system"}[5m])) > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerlistrejected
            runbook: docs/troubleshooting.md#stellarpeerlistrejected
            summary: "Agent {{ $labels.namespace }}/{{ $labels.pod }} refuses its mounted list."
            description: >-
              Its log line with event list.rejected says why. It keeps the last good one, for when it can't see the API.
              Something else writes ConfigMap stellar-peers of its namespace: `kubectl -n {{ $labels.namespace }} get configmap
              stellar-peers -o yaml --show-managed-fields` names it.
        # Deprecated: StellarPeerListRejected for agents of commit 0eaf7cd. Later agents show both metrics, and page once.
        - alert: StellarPeerDocumentRejected
          expr: >-
            max by (cluster, namespace, pod) (max_over_time(stellar_peer_agent_document_refused{installation="stellar-system"}[5m])) > 0
            unless max by (cluster, namespace, pod) (max_over_time(stellar_peer_agent_list_refused{installation="stellar-system"}[5m]))
          for: 15m
          labels:
            severity: warning
          annotations:
            runbook_url: docs/troubleshooting.md#stellarpeerdocumentrejected
            runbook: docs/troubleshooting.md#stellarpeerdocumentrejected
            summary: "Agent {{ $labels.namespace }}/{{ $labels.pod }} refuses the list of peers."
            description: >-
              It keeps the last good list. Its log line with event document.rejected says why. This agent is of an earlier
              release: restart its pod to get the current one. If StellarPeerListRejected follows, something else writes
              ConfigMap stellar-peers.

---
# Source: stellar-peer-discovery/templates/monitoring.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
spec:
  namespaceSelector:
    matchNames: [stellar-system]
  selector:
    matchLabels:
      app.kubernetes.io/name: stellar-peer-discovery
      app.kubernetes.io/instance: stellar-peer-discovery
      app.kubernetes.io/component: webhook
  endpoints:
    - port: health
      path: /metrics
      interval: 30s
      scrapeTimeout: 10s
      metricRelabelings:
        - action: labeldrop
          regex: pod

---
# Source: stellar-peer-discovery/templates/fencing.yaml
# The leader writes the list, and nobody else; a candidate can neither speak for another nor jump ahead. Both policies bind
# every service account but the provisioner's and those that may delete the object anyway. People stay free.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [configmaps]
        resourceNames: ["stellar-peers"]
        scope: Namespaced
  matchConditions:
    - name: a-service-account-and-not-the-provisioner
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        request.userInfo.username != 'system:serviceaccount:stellar-system:peers'
    - name: may-not-delete-it-anyway
      expression: >-
        !authorizer.requestResource.check('delete').allowed()
  variables:
    - name: pod
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-name' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-name'][0] : ''
    - name: podUid
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-uid' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-uid'][0] : ''
    - name: caller
      expression: >-
        variables.pod == '' ? '' :
        request.userInfo.username.split(':')[2] + '/' + variables.pod + '/' + variables.podUid
    - name: holder
      expression: >-
        has(params.spec) && has(params.spec.holderIdentity) ? params.spec.holderIdentity : ''
    - name: transitions
      expression: >-
        has(params.spec) && has(params.spec.leaseTransitions) ? int(params.spec.leaseTransitions) : 0
    - name: annotations
      expression: object.metadata.?annotations.orValue({})
    - name: storedAnnotations
      expression: oldObject.metadata.?annotations.orValue({})
    - name: epochText
      expression: variables.annotations[?'peer-discovery.stellar.org/epoch'].orValue('')
    - name: epoch
      expression: >-
        variables.epochText.matches('^(0|[1-9][0-9]{0,9})$') ? int(variables.epochText) : -1
    - name: storedEpochText
      expression: variables.storedAnnotations[?'peer-discovery.stellar.org/epoch'].orValue('')
    # A stored epoch that is none, or one that no leader can reach, must not keep the leader from repairing it.
    - name: storedEpoch
      expression: >-
        variables.storedEpochText.matches('^[0-9]{1,10}$') &&
        int(variables.storedEpochText) <= 1000000000 ? int(variables.storedEpochText) : -1
    - name: revision
      expression: object.?data[?'revision'].orValue('')
    - name: foreignKeys
      expression: >-
        has(object.data) ? object.data.filter(key, !(key in ['peers.json', 'peers.txt', 'peer_count', 'revision']) &&
        !key.matches('^peers\\.[-._a-zA-Z0-9]+\\.txt$')) : []
    - name: foreignAnnotations
      expression: >-
        (variables.annotations.filter(name, !(name in variables.storedAnnotations) ||
        variables.annotations[name] != variables.storedAnnotations[name]) +
        variables.storedAnnotations.filter(name, !(name in variables.annotations))).filter(name, !(name in
        ['peer-discovery.stellar.org/epoch', 'peer-discovery.stellar.org/holder', 'peer-discovery.stellar.org/revision', 'peer-discovery.stellar.org/hash']))
    - name: changed
      expression: >-
        [
        object.metadata.?labels.orValue({}) == oldObject.metadata.?labels.orValue({}) ? '' : 'labels',
        object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]) ? '' : 'ownerReferences',
        object.metadata.?finalizers.orValue([]) == oldObject.metadata.?finalizers.orValue([]) ? '' : 'finalizers',
        object.metadata.?generateName.orValue('') == oldObject.metadata.?generateName.orValue('') ? '' : 'generateName',
        object.?immutable.orValue(false) == oldObject.?immutable.orValue(false) ? '' : 'immutable'
        ].filter(name, name != '')
    - name: managedFieldsSize
      expression: >-
        object.metadata.?managedFields.orValue([]).map(entry, 150 + size(entry.?manager.orValue('')) +
        entry.?fieldsV1.orValue({}).map(part, size(part) + entry.fieldsV1[part].map(field, 6 + size(field) +
        entry.fieldsV1[part][field].map(key, 6 + size(key) + 1000 * size(entry.fieldsV1[part][field][key])
        ).sum()).sum()).sum()).sum()
  validations:
    - expression: variables.caller != ''
      messageExpression: >-
        'the token of ' + request.userInfo.username + ' names no pod; agents write here with the token of their own pod'
    - expression: variables.caller == variables.holder
      messageExpression: >-
        'the lease is held by ' + (variables.holder == '' ? 'nobody' : variables.holder) + ', not by ' + variables.caller
    - expression: variables.epoch == variables.transitions
      messageExpression: >-
        'epoch "' + variables.epochText + '" is not that of the lease, ' + string(variables.transitions)
    - expression: variables.epoch >= variables.storedEpoch
      messageExpression: >-
        'epoch ' + variables.epochText + ' is behind the stored ' + variables.storedEpochText
    # Beyond this no leader could follow for long: leaseTransitions is an int32.
    - expression: variables.epoch <= 1000000000
      messageExpression: >-
        'epoch ' + variables.epochText + ' is above 1000000000; the provisioner brings it back'
    - expression: >-
        variables.revision.matches('^[0-9]{1,10}\\.(0|[1-9][0-9]{0,14})$') &&
        variables.revision.startsWith(variables.epochText + '.')
      messageExpression: >-
        'the revision "' + variables.revision + '" does not belong to epoch ' + variables.epochText
    - expression: >-
        variables.annotations[?'peer-discovery.stellar.org/revision'].orValue('') == variables.revision
      messageExpression: >-
        'the annotation revision "' + variables.annotations[?'peer-discovery.stellar.org/revision'].orValue('') +
        '" is not the key, "' + variables.revision + '"'
    - expression: >-
        variables.annotations[?'peer-discovery.stellar.org/holder'].orValue('') == variables.caller
      messageExpression: >-
        'the annotation holder "' + variables.annotations[?'peer-discovery.stellar.org/holder'].orValue('') +
        '" is not the writer, ' + variables.caller
    - expression: >-
        variables.annotations[?'peer-discovery.stellar.org/hash'].orValue('').matches('^[0-9a-f]{64}$')
      message: the annotation hash is not a SHA-256 in hex
    - expression: size(variables.foreignAnnotations) == 0
      messageExpression: >-
        'an agent may not change the annotations ' + variables.foreignAnnotations.join(', ')
    - expression: size(variables.changed) == 0
      messageExpression: >-
        'an agent may not change ' + variables.changed.join(', ') + ' of the list'
    # With the 1 MiB of a full list, this still fits into a request to etcd. The longest names of networks need 320,000.
    - expression: variables.managedFieldsSize <= 400000
      messageExpression: >-
        'managedFields of the list would have ' + string(variables.managedFieldsSize) + ' characters, 400000 are allowed'
    - expression: size(variables.foreignKeys) == 0
      messageExpression: >-
        'keys that are no part of a peer list: ' + variables.foreignKeys.join(', ')
    - expression: "!has(object.binaryData) || size(object.binaryData) == 0"
      message: a peer list has no binaryData

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-lease
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [coordination.k8s.io]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [leases]
        resourceNames: ["stellar-peers"]
        scope: Namespaced
  matchConditions:
    - name: a-service-account-and-not-the-provisioner
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        request.userInfo.username != 'system:serviceaccount:stellar-system:peers'
    - name: may-not-delete-it-anyway
      expression: >-
        !authorizer.requestResource.check('delete').allowed()
  variables:
    - name: pod
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-name' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-name'][0] : ''
    - name: podUid
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-uid' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-uid'][0] : ''
    - name: caller
      expression: >-
        variables.pod == '' ? '' :
        request.userInfo.username.split(':')[2] + '/' + variables.pod + '/' + variables.podUid
    - name: before
      expression: >-
        has(oldObject.spec) && has(oldObject.spec.holderIdentity) ? oldObject.spec.holderIdentity : ''
    - name: after
      expression: >-
        has(object.spec) && has(object.spec.holderIdentity) ? object.spec.holderIdentity : ''
    - name: transitionsBefore
      expression: >-
        has(oldObject.spec) && has(oldObject.spec.leaseTransitions) ? int(oldObject.spec.leaseTransitions) : 0
    - name: transitionsAfter
      expression: >-
        has(object.spec) && has(object.spec.leaseTransitions) ? int(object.spec.leaseTransitions) : 0
    # A release leaves the epoch as it is; the next holder raises it.
    - name: expected
      expression: >-
        variables.transitionsBefore + (variables.after == '' || variables.after == variables.before ? 0 : 1)
    # By strategy and preferredHolder the server's own election would take part in this one.
    - name: changed
      expression: >-
        [
        object.metadata.?labels.orValue({}) == oldObject.metadata.?labels.orValue({}) ? '' : 'labels',
        object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]) ? '' : 'ownerReferences',
        object.metadata.?finalizers.orValue([]) == oldObject.metadata.?finalizers.orValue([]) ? '' : 'finalizers',
        object.metadata.?generateName.orValue('') == oldObject.metadata.?generateName.orValue('') ? '' : 'generateName',
        object.metadata.?annotations.orValue({}) == oldObject.metadata.?annotations.orValue({}) ? '' : 'annotations',
        object.?spec.?strategy.orValue('') == oldObject.?spec.?strategy.orValue('') ? '' : 'strategy',
        object.?spec.?preferredHolder.orValue('') == oldObject.?spec.?preferredHolder.orValue('') ? '' : 'preferredHolder'
        ].filter(name, name != '')
    - name: managedFieldsSize
      expression: >-
        object.metadata.?managedFields.orValue([]).map(entry, 150 + size(entry.?manager.orValue('')) +
        entry.?fieldsV1.orValue({}).map(part, size(part) + entry.fieldsV1[part].map(field, 6 + size(field) +
        entry.fieldsV1[part][field].map(key, 6 + size(key) + 1000 * size(entry.fieldsV1[part][field][key])
        ).sum()).sum()).sum()).sum()
  validations:
    - expression: variables.caller != ''
      messageExpression: >-
        'the token of ' + request.userInfo.username + ' names no pod; agents write here with the token of their own pod'
    - expression: >-
        variables.after == variables.caller || (variables.after == '' && variables.before == variables.caller)
      messageExpression: >-
        variables.caller + ' may take, renew or hand back the lease for itself only; it is held by ' +
        (variables.before == '' ? 'nobody' : variables.before)
    - expression: variables.transitionsAfter == variables.expected
      messageExpression: >-
        'leaseTransitions must become ' + string(variables.expected) + ', not ' + string(variables.transitionsAfter)
    - expression: variables.transitionsAfter <= 1000000000
      messageExpression: >-
        'leaseTransitions ' + string(variables.transitionsAfter) +
        ' is above 1000000000; the provisioner brings it back'
    - expression: size(variables.changed) == 0
      messageExpression: >-
        'an agent may not change ' + variables.changed.join(', ') + ' of the lease'
    # Every candidate is sent each renewal.
    - expression: variables.managedFieldsSize <= 4096
      messageExpression: >-
        'managedFields of the lease would have ' + string(variables.managedFieldsSize) + ' characters, 4096 are allowed'
    # A Lease held for a day would lock everybody out for a day.
    - expression: >-
        has(object.spec) && has(object.spec.leaseDurationSeconds) && object.spec.leaseDurationSeconds <= 60
      message: leaseDurationSeconds must be at most 60

---
# Source: stellar-peer-discovery/templates/fencing.yaml
# An agent may write Events about its own pod only. Agents can only create Events, and only in their own namespace. So
# this leaves out clients that can change them, or that are of another namespace, such as controllers.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-events
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [events.k8s.io]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [events]
        scope: Namespaced
  matchConditions:
    - name: a-service-account-and-not-the-provisioner
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        request.userInfo.username != 'system:serviceaccount:stellar-system:peers'
    - name: may-not-patch-it-anyway
      expression: >-
        !authorizer.requestResource.check('patch').allowed()
    - name: a-service-account-of-this-namespace
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:' + request.namespace + ':')
  variables:
    - name: pod
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-name' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-name'][0] : ''
    - name: podUid
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-uid' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-uid'][0] : ''
    - name: caller
      expression: >-
        variables.pod == '' ? '' :
        request.userInfo.username.split(':')[2] + '/' + variables.pod + '/' + variables.podUid
  validations:
    - expression: variables.caller != ''
      messageExpression: >-
        'the token of ' + request.userInfo.username + ' names no pod; agents write here with the token of their own pod'
    - expression: >-
        has(object.regarding) && has(object.regarding.kind) && object.regarding.kind == 'Pod' &&
        has(object.regarding.namespace) && has(object.regarding.name) && variables.caller.startsWith(
        object.regarding.namespace + '/' + object.regarding.name + '/') &&
        (!has(object.regarding.uid) || object.regarding.uid == '' || variables.caller.endsWith('/' + object.regarding.uid))
      messageExpression: >-
        variables.caller + ' may record Events about its own pod only'

---
# Source: stellar-peer-discovery/templates/fencing.yaml
# Stays when the release goes. Once no binding names a Lease as its parameter, kube-apiserver stops watching Leases for
# good, and a fence put up later sees them as they were then (kubernetes/kubernetes issue 130887). This one matches nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: stellar-peers-lease-watch.stellar-system.stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
      - apiGroups: [nothing.peer-discovery.stellar.org]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [nothings]
        scope: Namespaced
  validations:
    - expression: "true"

---
# Source: stellar-peer-discovery/templates/linked-clusters.yaml
# Agents trust this label beside the list: of all controllers, only the provisioner may write it, and no other slices.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-links
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [discovery.k8s.io]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [endpointslices]
        scope: Namespaced
  matchConditions:
    - name: a-controller
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') ||
        request.userInfo.username == 'system:kube-controller-manager'
  variables:
    - name: slice
      expression: "request.operation == 'DELETE' ? oldObject : object"
    - name: cluster
      expression: variables.slice.metadata.?labels[?'peer-discovery.stellar.org/cluster'].orValue('')
    - name: before
      expression: >-
        request.operation == 'UPDATE' ?
        oldObject.metadata.?labels[?'peer-discovery.stellar.org/cluster'].orValue('') : variables.cluster
    - name: service
      expression: variables.slice.metadata.?labels[?'kubernetes.io/service-name'].orValue('')
    - name: byProvisioner
      expression: >-
        request.userInfo.username == 'system:serviceaccount:stellar-system:peers'
  validations:
    # Kubernetes deletes them with their Service.
    - expression: >-
        variables.byProvisioner || request.operation == 'DELETE' || variables.cluster + variables.before == ''
      message: only the provisioner may write EndpointSlices of linked clusters
    - expression: >-
        !variables.byProvisioner || (variables.cluster != '' && variables.cluster == variables.before &&
        variables.service == 'stellar-peers-' + variables.cluster)
      message: the service account of the webhook may write no EndpointSlices but those of linked clusters

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
# What rights can't say of this account: names of what it creates, and of bindings for each namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-creations
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [configmaps, secrets]
        scope: Namespaced
      - apiGroups: [coordination.k8s.io]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [leases]
        scope: Namespaced
      - apiGroups: [networking.k8s.io]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [networkpolicies]
        scope: Namespaced
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [services]
        scope: Namespaced
  matchConditions:
    - name: the-webhook-and-provisioner
      expression: >-
        request.userInfo.username == 'system:serviceaccount:stellar-system:peers'
  variables:
    - name: allowed
      expression: >-
        {
        'configmaps': ['stellar-peers'],
        'secrets': ['peers-ca'],
        'leases': ['stellar-peers', 'stellar-peers-provisioner'],
        'networkpolicies': ['peer-agent'],
        'services': ['stellar-validators', 'stellar-validators-2', 'stellar-validators-3', 'stellar-validators-4', 'stellar-validators-5', 'stellar-validators-6', 'stellar-validators-7', 'stellar-validators-8', 'stellar-validators-9', 'stellar-validators-10', 'stellar-validators-11', 'stellar-validators-12', 'stellar-validators-13', 'stellar-validators-14', 'stellar-validators-15', 'stellar-validators-16'],
        }[request.resource.resource]
    - name: name
      expression: object.metadata.?name.orValue('')
  validations:
    - expression: variables.name in variables.allowed
      messageExpression: >-
        'the service account of the webhook may create no ' + request.resource.resource + ' but ' + variables.allowed.join(' and ') +
        ', not "' + variables.name + '"'
    # Of other types the server makes something: a token of any service account, for one.
    - expression: >-
        request.resource.resource != 'secrets' || object.?type.orValue('') == 'kubernetes.io/tls'
      messageExpression: >-
        'the service account of the webhook may create no Secret of type ' + object.?type.orValue('') + ', but kubernetes.io/tls'
    # Others can attract traffic that is meant for another address.
    - expression: >-
        request.resource.resource != 'services' || object.spec.?clusterIP.orValue('') == 'None'
      message: the service account of the webhook may write no Service that has an address

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-bindings
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [rbac.authorization.k8s.io]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [rolebindings, clusterrolebindings]
        scope: "*"
  matchConditions:
    - name: the-webhook-and-provisioner
      expression: >-
        request.userInfo.username == 'system:serviceaccount:stellar-system:peers'
  variables:
    - name: binding
      expression: "request.operation == 'DELETE' ? oldObject : object"
    - name: name
      expression: variables.binding.metadata.?name.orValue('')
    - name: inCluster
      expression: request.resource.resource == 'clusterrolebindings'
    - name: amongPeers
      expression: "!variables.inCluster && request.namespace == 'stellar-system'"
    # Whose agents' rights it is about: the namespace in its name, or around it. Empty: none of ours.
    - name: beneficiary
      expression: >-
        (variables.inCluster || variables.amongPeers) && variables.name.startsWith('peers-agent:') ?
        variables.name.substring(12) :
        (!variables.inCluster && variables.name == 'peers-agent-events' ? request.namespace : '')
    - name: role
      expression: >-
        variables.inCluster ? 'ClusterRole peers-agent' :
        (variables.name == 'peers-agent-events' ? 'ClusterRole peers-agent-events' : 'Role peers-agent')
    # Earlier versions had one for all namespaces: it may go.
    - name: goes
      expression: >-
        request.operation == 'DELETE' && variables.name == 'peers-agent' && (variables.inCluster || variables.amongPeers)
  validations:
    - expression: variables.beneficiary != '' || variables.goes
      messageExpression: >-
        'the service account of the webhook may write no ' + request.resource.resource + ' but those of agents, not "' + variables.name + '"'
    - expression: >-
        request.operation == 'DELETE' ||
        object.roleRef.kind + ' ' + object.roleRef.name == variables.role ||
        variables.role == 'Role peers-agent' && object.roleRef.kind == 'Role' && object.roleRef.name == 'peers-agent-list'
      messageExpression: >-
        variables.name + ' must bind ' + variables.role + ', not ' + object.roleRef.kind + ' ' + object.roleRef.name
    - expression: >-
        request.operation == 'DELETE' || object.?subjects.orValue([]).all(subject, subject.kind == 'ServiceAccount' &&
        subject.?namespace.orValue('') == variables.beneficiary)
      messageExpression: >-
        variables.name + ' may bind only service accounts of namespace ' + variables.beneficiary

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-peers
  validationActions: [Deny]
  paramRef:
    name: stellar-peers
    namespace: stellar-system
    parameterNotFoundAction: Deny
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: stellar-system

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-lease
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-lease
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: stellar-system

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-events
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-events
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        peer-discovery.stellar.org/injection: enabled
        tenant: blue
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-public, kube-node-lease]
        - key: control-plane
          operator: NotIn
          values: ["true"]
        - key: kubernetes.azure.com/managedby
          operator: NotIn
          values: [aks]
        - key: batch
          operator: DoesNotExist

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: stellar-peers-lease-watch.stellar-system.stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
spec:
  policyName: stellar-peers-lease-watch.stellar-system.stellar-peer-discovery
  validationActions: [Audit]
  paramRef:
    name: stellar-peers
    namespace: stellar-system
    parameterNotFoundAction: Allow

---
# Source: stellar-peer-discovery/templates/linked-clusters.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-links
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-links
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: stellar-system

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-creations
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-creations
  validationActions: [Deny]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-bindings
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-bindings
  validationActions: [Deny]
---
# Source: stellar-peer-discovery/templates/tests/readiness.yaml
# `helm test`: the webhook is reached through its Service, and says that it can be called.
apiVersion: v1
kind: Pod
metadata:
  name: peers-test
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    team: core
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  imagePullSecrets:
    - name: shared.secret
    - name: pull
  nodeSelector:
    kubernetes.io/os: linux
  securityContext:
    fsGroup: 65532
    runAsGroup: 65532
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: registry.example/stellar-peer-discovery/webhook@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
      imagePullPolicy: IfNotPresent
      command:
        - node
        - --eval
        - |
          const url = "http://peers.stellar-system.svc:8080/readyz";
          const response = await fetch(url, { signal: AbortSignal.timeout(10_000) });
          console.log(url, response.status, await response.text());
          process.exitCode = response.ok ? 0 : 1;
        - --input-type=module
      resources:
        requests:
          cpu: 10m
          memory: 64Mi
        limits:
          memory: 128Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true

