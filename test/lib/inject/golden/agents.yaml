container:
  metadata:
    labels:
      peer-discovery.stellar.org/injected: "true"
    annotations:
      peer-discovery.stellar.org/injected-version: 1.2.3
  spec:
    containers:
      - name: peer-agent
        image: registry.example/stellar-peer-agent:1.2.3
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
          - name: POD_IP
            valueFrom:
              fieldRef:
                fieldPath: status.podIP
          - name: CORE_URL
            value: http://127.0.0.1:11626
          - name: CORE_PEER_PORT
            value: "11625"
          - name: PEERS_NAMESPACE
            value: stellar-system
          - name: PEERS_CONFIGMAP
            value: stellar-peers
          - name: PEERS_LEASE
            value: stellar-peers
          - name: PEERS_DIR
            value: /etc/stellar-peers
          - name: POLL_INTERVAL
            value: 30s
          - name: DISCOVERY_SOURCE
            value: auto
          - name: DISCOVERY_SELECTOR
            value: stellar.org/node-type=Validator
          - name: DISCOVERY_NAMESPACES
            value: enabled
          - name: CANDIDATE
            value: "true"
          - name: RELOAD
            value: auto
          - name: RELOAD_PATH
            value: /http-command?admin=true&command=config-reload
          - name: MAX_DIALED_PEERS
            value: "8"
          - name: DROP_PEERS
            value: auto
          - name: HEALTH_ADDRESS
            value: "[::]:11627"
          - name: LOG_LEVEL
            value: info
        ports:
          - name: agent-http
            containerPort: 11627
            protocol: TCP
        livenessProbe:
          httpGet:
            path: /healthz
            port: 11627
          initialDelaySeconds: 15
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
              - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          seccompProfile:
            type: RuntimeDefault
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
          - name: stellar-peers
            mountPath: /etc/stellar-peers
            readOnly: true
          - name: peer-agent-token
            mountPath: /var/run/secrets/kubernetes.io/serviceaccount
            readOnly: true
    volumes:
      - name: stellar-peers
        configMap:
          name: stellar-peers
          optional: true
      - name: peer-agent-token
        projected:
          sources:
            - serviceAccountToken:
                path: token
                expirationSeconds: 3600
            - configMap:
                name: kube-root-ca.crt
                items:
                  - key: ca.crt
                    path: ca.crt
                optional: true
            - downwardAPI:
                items:
                  - path: namespace
                    fieldRef:
                      fieldPath: metadata.namespace
native:
  metadata:
    labels:
      peer-discovery.stellar.org/injected: "true"
    annotations:
      peer-discovery.stellar.org/injected-version: 1.2.3
  spec:
    volumes:
      - name: stellar-peers
        configMap:
          name: stellar-peers
          optional: true
      - name: peer-agent-token
        projected:
          sources:
            - serviceAccountToken:
                path: token
                expirationSeconds: 3600
            - configMap:
                name: kube-root-ca.crt
                items:
                  - key: ca.crt
                    path: ca.crt
                optional: true
            - downwardAPI:
                items:
                  - path: namespace
                    fieldRef:
                      fieldPath: metadata.namespace
    initContainers:
      - name: peer-agent
        image: registry.example/stellar-peer-agent:1.2.3
        imagePullPolicy: IfNotPresent
        restartPolicy: Always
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
          - name: POD_IP
            valueFrom:
              fieldRef:
                fieldPath: status.podIP
          - name: CORE_URL
            value: http://127.0.0.1:11626
          - name: CORE_PEER_PORT
            value: "11625"
          - name: PEERS_NAMESPACE
            value: stellar-system
          - name: PEERS_CONFIGMAP
            value: stellar-peers
          - name: PEERS_LEASE
            value: stellar-peers
          - name: PEERS_DIR
            value: /etc/stellar-peers
          - name: POLL_INTERVAL
            value: 30s
          - name: DISCOVERY_SOURCE
            value: auto
          - name: DISCOVERY_SELECTOR
            value: stellar.org/node-type=Validator
          - name: DISCOVERY_NAMESPACES
            value: enabled
          - name: CANDIDATE
            value: "true"
          - name: RELOAD
            value: auto
          - name: RELOAD_PATH
            value: /http-command?admin=true&command=config-reload
          - name: MAX_DIALED_PEERS
            value: "8"
          - name: DROP_PEERS
            value: auto
          - name: HEALTH_ADDRESS
            value: "[::]:11627"
          - name: LOG_LEVEL
            value: info
        ports:
          - name: agent-http
            containerPort: 11627
            protocol: TCP
        livenessProbe:
          httpGet:
            path: /healthz
            port: 11627
          initialDelaySeconds: 15
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
              - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          seccompProfile:
            type: RuntimeDefault
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
          - name: stellar-peers
            mountPath: /etc/stellar-peers
            readOnly: true
          - name: peer-agent-token
            mountPath: /var/run/secrets/kubernetes.io/serviceaccount
            readOnly: true
