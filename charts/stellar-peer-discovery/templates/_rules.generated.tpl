{{/* Written by `npm run generate` from values.schema.json and lib/inject/resources/saneAmounts.ts. */}}
{{- define "spd.rules" -}}
fields:
  nameOverride:
    pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
    allowed: a name of lower-case letters, digits and hyphens
  fullnameOverride:
    pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
    allowed: a name of lower-case letters, digits and hyphens
  commonLabels:
    each:
      pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
      allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
  injection:
    words:
      - webhook
      - policy
      - both
  namespaceSelector:
    each:
      pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
      allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
  image:
    fields:
      registry:
        spelling: registry
        pattern: ^$|^[a-zA-Z0-9][a-zA-Z0-9.-]*(:[0-9]{1,5})?(/[a-z0-9][a-z0-9._/-]*)?$
        allowed: a registry such as registry.example:5000/team, without a scheme
      repository:
        pattern: ^[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*$
        allowed: a path in lower case, such as stellar-peer-discovery/agent, without a tag
      tag:
        spelling: tag
        pattern: ^$|^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$
        allowed: a tag of letters, digits, underscores, dots and hyphens
      digest:
        pattern: ^$|^sha256:[0-9a-f]{64}$
        allowed: "sha256: and 64 hexadecimal digits"
      pullPolicy:
        words:
          - Always
          - IfNotPresent
          - Never
  imagePullSecrets:
    each:
      fields:
        name:
          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
          allowed: a name of lower-case letters, digits, hyphens and dots
  webhook:
    fields:
      failurePolicy:
        words:
          - Ignore
          - Fail
      sidecarMode:
        words:
          - auto
          - native
          - container
      drainDelay:
        pattern: ^([1-9]|1[0-9]|2[0-5])s$
        allowed: whole seconds from 1s to 25s
      logLevel:
        words:
          - fatal
          - error
          - warn
          - info
          - debug
          - trace
          - silent
      certificateNames:
        each:
          pattern: ^[A-Za-z0-9.:*-]+$
          allowed: a DNS name or an IP address
      tls:
        fields:
          source:
            words:
              - own
              - cert-manager
              - secret
          secret:
            fields:
              caBundle:
                pattern: ^$|-----BEGIN CERTIFICATE-----
                allowed: a certificate in PEM, which starts with -----BEGIN CERTIFICATE-----
      certManager:
        fields:
          duration:
            pattern: ^[1-9][0-9]*h$
            allowed: whole hours such as 2160h
      namespaceSelector:
        fields:
          matchLabels:
            each:
              pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
              allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
          matchExpressions:
            each:
              fields:
                key:
                  pattern: ^([a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?$
                  allowed: a label's key such as example.com/team
                values:
                  each:
                    pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                    allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
      objectSelector:
        fields:
          matchLabels:
            each:
              pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
              allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
          matchExpressions:
            each:
              fields:
                key:
                  pattern: ^([a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?$
                  allowed: a label's key such as example.com/team
                values:
                  each:
                    pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                    allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
  provisioner:
    fields:
      lease:
        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
        allowed: a name of lower-case letters, digits and hyphens
      remediation:
        words:
          - "off"
          - evict
      linkedClusters:
        each:
          pattern: ^[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?$
          allowed: a cluster's name of up to 40 lower-case letters, digits and hyphens
  peers:
    fields:
      configMap:
        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
        allowed: a name of lower-case letters, digits and hyphens
      lease:
        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
        allowed: a name of lower-case letters, digits and hyphens
  agent:
    fields:
      image:
        fields:
          registry:
            spelling: registry
            pattern: ^$|^[a-zA-Z0-9][a-zA-Z0-9.-]*(:[0-9]{1,5})?(/[a-z0-9][a-z0-9._/-]*)?$
            allowed: a registry such as registry.example:5000/team, without a scheme
          repository:
            pattern: ^[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*$
            allowed: a path in lower case, such as stellar-peer-discovery/agent, without a tag
          tag:
            spelling: tag
            pattern: ^$|^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$
            allowed: a tag of letters, digits, underscores, dots and hyphens
          digest:
            pattern: ^$|^sha256:[0-9a-f]{64}$
            allowed: "sha256: and 64 hexadecimal digits"
          pullPolicy:
            words:
              - Always
              - IfNotPresent
              - Never
      resources:
        fields:
          requests:
            fields:
              cpu:
                spelling: quantity
                pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|Ki|Mi|Gi)?$
                allowed: a quantity such as 10m or 64Mi
              memory:
                spelling: quantity
                pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|Ki|Mi|Gi)?$
                allowed: a quantity such as 10m or 64Mi
              ephemeral-storage:
                spelling: quantity
                pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|Ki|Mi|Gi)?$
                allowed: a quantity such as 10m or 64Mi
          limits:
            fields:
              cpu:
                spelling: quantity
                pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|Ki|Mi|Gi)?$
                allowed: a quantity such as 10m or 64Mi
              memory:
                spelling: quantity
                pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|Ki|Mi|Gi)?$
                allowed: a quantity such as 10m or 64Mi
              ephemeral-storage:
                spelling: quantity
                pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|Ki|Mi|Gi)?$
                allowed: a quantity such as 10m or 64Mi
      pollInterval:
        pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
        allowed: a duration such as 30s or 1m30s
      discovery:
        fields:
          source:
            words:
              - auto
              - stellarnodes
              - endpointslices
          selector:
            pattern: ^\s*(!\s*([a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?|([a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?(\s*(=|==|!=)\s*([A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?)?|\s+(in|notin)\s*\(\s*([A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?)?(\s*,\s*([A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?)?)*\s*\))?)\s*(,\s*(!\s*([a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?|([a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?(\s*(=|==|!=)\s*([A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?)?|\s+(in|notin)\s*\(\s*([A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?)?(\s*,\s*([A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?)?)*\s*\))?)\s*)*$
            allowed: a label selector
          namespaces:
            words:
              - enabled
              - all
              - own
          staticPeers:
            spelling: peers
            each:
              pattern: ^([A-Za-z0-9]([-._A-Za-z0-9]{0,61}[A-Za-z0-9])?=)?(((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])\.){3}(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])|([A-Za-z0-9]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?\.)*[A-Za-z]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?\.?):([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$
              refused: "^([^=]*=)?(0|127|169\\.254|22[4-9]|23[0-9]|255\\.255\\.255\\.255)(\\.[0-9]+)*:"
              allowed: host, host:port or network=host:port, where host is a DNS name or an IPv4 address of another machine
      reload:
        words:
          - auto
          - http
          - connect
          - "off"
      reloadPath:
        pattern: ^/[A-Za-z0-9\-._~!&'()*+,;=:@%/?]*$
        allowed: a path that starts with / and may have a query
      dropPeers:
        words:
          - never
          - dead
          - auto
      logLevel:
        words:
          - fatal
          - error
          - warn
          - info
          - debug
          - trace
          - silent
  serviceAccount:
    fields:
      name:
        pattern: ^$|^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
        allowed: a name of lower-case letters, digits, hyphens and dots
  podLabels:
    each:
      pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
      allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
  monitoring:
    fields:
      serviceMonitor:
        fields:
          interval:
            pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
            allowed: a duration such as 30s or 1m30s
          labels:
            each:
              pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
              allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
          scrapeTimeout:
            pattern: ^$|^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
            allowed: a duration such as 30s or 1m30s
      podMonitor:
        fields:
          interval:
            pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
            allowed: a duration such as 30s or 1m30s
          labels:
            each:
              pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
              allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
          scrapeTimeout:
            pattern: ^$|^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
            allowed: a duration such as 30s or 1m30s
      prometheusRule:
        fields:
          labels:
            each:
              pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
              allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
      dashboard:
        fields:
          labels:
            each:
              pattern: ^$|^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
              allowed: "a label's value: letters and digits, with hyphens, underscores or dots between them"
  global:
    fields:
      imageRegistry:
        spelling: registry
        pattern: ^$|^[a-zA-Z0-9][a-zA-Z0-9.-]*(:[0-9]{1,5})?(/[a-z0-9][a-z0-9._/-]*)?$
        allowed: a registry such as registry.example:5000/team, without a scheme
      imagePullSecrets:
        each:
          fields:
            name:
              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
              allowed: a name of lower-case letters, digits, hyphens and dots
          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
          allowed: a name of lower-case letters, digits, hyphens and dots
  namespaceOverride:
    pattern: ^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
    allowed: a name of lower-case letters, digits and hyphens
  extraEnv:
    each:
      fields:
        name:
          pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
          allowed: "a variable's name: letters, digits, underscores, hyphens and dots"
{{- end -}}
{{- define "spd.saneAmounts" -}}
cpuRequest:
  least: "0"
  most: "4"
  units:
    - m
cpuLimit:
  least: "0"
  units:
    - m
memoryRequest:
  least: 1Mi
  most: 16Gi
  units:
    - Mi
    - Gi
memoryLimit:
  least: 16Mi
  units:
    - Mi
    - Gi
{{- end -}}
