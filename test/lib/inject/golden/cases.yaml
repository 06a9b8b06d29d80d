# Each case is a pod of pods/ (`base`, by default minimal-validator) with an overlay (`pod`; see ../overlay.ts).
# It may replace the enabled `namespace`, and change the `settings` or the `server`.

advertise-address-on-pod:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/advertise-address: pod

all-annotations:
  base: operator-validator
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/core-http-port: "21626"
        peer-discovery.stellar.org/core-peer-port: "21625"
        peer-discovery.stellar.org/reload: connect
        peer-discovery.stellar.org/reload-path: /config-reload?x=1
        peer-discovery.stellar.org/drop-peers: dead
        peer-discovery.stellar.org/log-level: debug
        peer-discovery.stellar.org/candidate: "false"
        peer-discovery.stellar.org/health-port: "21627"
        peer-discovery.stellar.org/agent-image: registry.example:5000/team/agent:2.0.0@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        peer-discovery.stellar.org/agent-cpu-request: 25m
        peer-discovery.stellar.org/agent-memory-request: 96Mi
        peer-discovery.stellar.org/agent-memory-limit: 192Mi

already-injected:
  pod:
    metadata:
      labels:
        peer-discovery.stellar.org/injected: "true"
    spec:
      containers:
        - name: peer-agent
          image: registry.example/exporter:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL

already-injected-native:
  pod:
    metadata:
      labels:
        peer-discovery.stellar.org/injected: "true"
    spec:
      initContainers:
        - name: peer-agent
          image: registry.example/exporter:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
          restartPolicy: Always

annotation-memory-contradiction:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/agent-memory-request: 256Mi
        peer-discovery.stellar.org/agent-memory-limit: 128Mi

annotation-port-too-large:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/core-peer-port: "70000"

annotation-port-wrong:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/core-http-port: eleven

annotation-ports-equal:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/core-http-port: "11625"

annotation-reload-path-dollar:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/reload-path: /$(POD_IP)

annotation-reload-wrong:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/reload: sighup

annotation-unknown:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/core-htpp-port: "11626"

annotation-wrong-rejected:
  settings:
    rejectInvalid: true
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/core-http-port: eleven

annotations-three-wrong:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/health-port: "80"
        peer-discovery.stellar.org/agent-image: not an image
        peer-discovery.stellar.org/log-level: loud

automount-false:
  base: operator-validator
  pod:
    spec:
      automountServiceAccountToken: false

beside-consul:
  pod:
    spec:
      containers:
        - name: consul-dataplane
          image: registry.example/consul-dataplane:1.6.0

beside-kuma:
  pod:
    spec:
      containers:
        - name: kuma-sidecar
          image: registry.example/kuma-dp:2.13.0

container-name-taken:
  pod:
    spec:
      containers:
        - name: peer-agent
          image: registry.example/exporter:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL

empty-lists:
  pod:
    metadata:
      annotations: {}
    spec:
      volumes: []
      initContainers: []

foreign-annotations:
  pod:
    metadata:
      annotations:
        example.org/a.b: c/d~e
        stellar.org/x: y

generate-name-only:
  pod:
    metadata:
      name: $delete
      generateName: validator-

health-port-annotated:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/health-port: "12627"
    spec:
      containers:
        - name: exporter
          image: registry.example/exporter:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
          ports:
            - containerPort: 11627

health-port-taken:
  pod:
    spec:
      containers:
        - name: exporter
          image: registry.example/exporter:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
          ports:
            - containerPort: 11627

health-port-taken-udp:
  pod:
    spec:
      containers:
        - name: exporter
          image: registry.example/exporter:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
          ports:
            - containerPort: 11627
              protocol: UDP

host-network:
  pod:
    spec:
      containers:
        - name: stellar-node
          ports:
            - containerPort: 11625
              hostPort: 11625
      hostNetwork: true

host-network-health-port:
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/health-port: "21627"
        peer-discovery.stellar.org/core-http-port: "21626"
        peer-discovery.stellar.org/core-peer-port: "21625"
    spec:
      hostNetwork: true

init-containers:
  base: operator-validator
  pod:
    spec:
      initContainers:
        - name: prepare
          image: registry.example/exporter:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL

job-forced-container:
  settings:
    sidecarMode: container
  pod:
    spec:
      restartPolicy: Never

job-native:
  pod:
    spec:
      restartPolicy: OnFailure

job-native-with-init:
  pod:
    spec:
      restartPolicy: Never
      initContainers:
        - name: prepare
          image: registry.example/exporter:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL

job-old-server:
  server:
    minor: 28
  pod:
    spec:
      restartPolicy: Never

label-disabled:
  pod:
    metadata:
      labels:
        peer-discovery.stellar.org/injection: disabled

label-enabled-only:
  pod:
    metadata:
      labels:
        stellar.org/node-type: $delete
        peer-discovery.stellar.org/injection: enabled

label-injected-copied:
  pod:
    metadata:
      labels:
        peer-discovery.stellar.org/injected: "true"

label-invalid:
  pod:
    metadata:
      labels:
        peer-discovery.stellar.org/injection: yes

label-invalid-rejected:
  settings:
    rejectInvalid: true
  pod:
    metadata:
      labels:
        peer-discovery.stellar.org/injection: yes

minimal-validator: {}

mirror-pod:
  pod:
    metadata:
      annotations:
        kubernetes.io/config.mirror: abc
    spec:
      nodeName: node-a

namespace-disabled:
  namespace:
    name: validators
    labels:
      peer-discovery.stellar.org/injection: disabled

namespace-disabled-pod-enabled:
  namespace:
    name: validators
    labels:
      peer-discovery.stellar.org/injection: disabled
  pod:
    metadata:
      labels:
        peer-discovery.stellar.org/injection: enabled

namespace-kube-system:
  namespace:
    name: kube-system
    labels:
      peer-discovery.stellar.org/injection: enabled

namespace-labels-unknown:
  namespace:
    name: validators

namespace-without-label:
  namespace:
    name: validators
    labels: {}

no-labels:
  pod:
    metadata:
      labels: $delete

no-security-context:
  pod:
    spec:
      securityContext: $delete
      containers:
        - name: stellar-node
          securityContext: $delete

node-type-horizon:
  pod:
    metadata:
      labels:
        stellar.org/node-type: Horizon

node-type-horizon-enabled:
  pod:
    metadata:
      labels:
        stellar.org/node-type: Horizon
        peer-discovery.stellar.org/injection: enabled

node-type-lower-case:
  pod:
    metadata:
      labels:
        stellar.org/node-type: validator

node-type-upper-case:
  pod:
    metadata:
      labels:
        stellar.org/node-type: VALIDATOR

null-labels:
  pod:
    metadata:
      labels: null

null-lists:
  pod:
    metadata:
      annotations: null
    spec:
      volumes: null
      initContainers: null

operator-validator:
  base: operator-validator

operator-validator-with-sidecar:
  base: operator-validator-with-sidecar

qos-best-effort:
  base: operator-validator
  pod:
    spec:
      containers:
        - name: stellar-node
          resources: $delete

qos-best-effort-annotated:
  base: operator-validator
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/agent-cpu-request: 50m
    spec:
      containers:
        - name: stellar-node
          resources: $delete

qos-burstable-no-limits:
  base: operator-validator
  pod:
    spec:
      containers:
        - name: stellar-node
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
            limits: $delete

qos-burstable-request-above-limit:
  base: operator-validator
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/agent-memory-request: 512Mi
        peer-discovery.stellar.org/agent-cpu-request: "1"

qos-burstable-small-limit:
  base: operator-validator
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/agent-memory-limit: 48Mi

qos-guaranteed:
  base: operator-validator
  pod:
    spec:
      containers:
        - name: stellar-node
          resources:
            requests:
              cpu: "2"
              memory: 4Gi

qos-guaranteed-annotated:
  base: operator-validator
  pod:
    metadata:
      annotations:
        peer-discovery.stellar.org/agent-cpu-request: 250m
        peer-discovery.stellar.org/agent-memory-limit: 256Mi
    spec:
      containers:
        - name: stellar-node
          resources:
            requests:
              cpu: "2"
              memory: 4Gi

qos-guaranteed-init-without:
  base: operator-validator
  pod:
    spec:
      containers:
        - name: stellar-node
          resources:
            requests:
              cpu: "2"
              memory: 4Gi
      initContainers:
        - name: prepare
          image: registry.example/exporter:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL

qos-guaranteed-limits-only:
  base: operator-validator
  pod:
    spec:
      containers:
        - name: stellar-node
          resources:
            requests: $delete
            limits:
              cpu: 2

qos-pod-level:
  base: operator-validator
  pod:
    spec:
      containers:
        - name: stellar-node
          resources: $delete
      resources:
        requests:
          cpu: "2"
          memory: 4Gi
        limits:
          cpu: "2"
          memory: 4Gi

read-only-root-no-fsgroup:
  base: operator-validator
  pod:
    spec:
      securityContext:
        fsGroup: $delete

run-as-image-user:
  pod:
    spec:
      securityContext:
        runAsUser: $delete

run-as-root:
  pod:
    spec:
      securityContext:
        runAsNonRoot: $delete
        runAsUser: 0
        seccompProfile: $delete

sdf-chart:
  base: sdf-chart

service-account-named:
  base: operator-validator
  pod:
    spec:
      serviceAccountName: default

settings-everywhere:
  base: operator-validator
  settings:
    image: registry.example/other-agent:3
    imagePullPolicy: Always
    peersNamespace: peers
    peersConfigMap: peer-list
    peersLease: peer-lease
    staticPeers: 192.0.2.1:11625,192.0.2.2:11625
    pollInterval: 1m
    discoverySource: endpointslices
    maxDialedPeers: 4

share-process-namespace:
  base: operator-validator
  pod:
    spec:
      shareProcessNamespace: true

validator-forced-native:
  base: operator-validator
  settings:
    sidecarMode: native

validator-forced-native-old-server:
  base: operator-validator
  settings:
    sidecarMode: native
  server:
    minor: 27

volume-name-taken-peers:
  pod:
    spec:
      volumes:
        - name: stellar-peers
          emptyDir: {}

volume-name-taken-token:
  pod:
    spec:
      volumes:
        - name: peer-agent-token
          emptyDir: {}

windows-pod:
  pod:
    spec:
      securityContext: $delete
      containers:
        - name: stellar-node
          securityContext: $delete
      os:
        name: windows
