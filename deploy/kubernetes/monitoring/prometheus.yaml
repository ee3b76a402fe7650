# Prometheus reads metrics as an auditor. The identity is created once from the token in the secret
# rpp-auditor-token, is kept on the volume, and is renewed every day by the container renew.
apiVersion: v1
kind: ServiceAccount
metadata: {name: rpp-prometheus, namespace: rpp}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: rpp-prometheus, namespace: rpp}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: rpp-prometheus, namespace: rpp}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rpp-prometheus}
subjects:
  - {kind: ServiceAccount, name: rpp-prometheus, namespace: rpp}
---
apiVersion: v1
kind: Service
metadata: {name: rpp-prometheus, namespace: rpp}
spec:
  clusterIP: None
  selector: {app: rpp-prometheus}
  ports:
    - {name: http, port: 9090}
---
# Prometheus has no authentication, so only the adapter may connect. Add your Grafana here.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: rpp-prometheus, namespace: rpp}
spec:
  podSelector:
    matchLabels: {app: rpp-prometheus}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: rpp-metrics-adapter}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: rpp-prometheus, namespace: rpp}
spec:
  serviceName: rpp-prometheus
  selector:
    matchLabels: {app: rpp-prometheus}
  template:
    metadata:
      labels: {app: rpp-prometheus}
    spec:
      serviceAccountName: rpp-prometheus
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch # rpp-node refuses a private key that the group can read
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: join
          image: rpp-node
          command: [rpp-container, join-auditor]
          env:
            - {name: RPP_DATA, value: /var/lib/rpp/auditor}
            - {name: RPP_TOKEN_FILE, value: /tokens/auditor}
          resources: &small
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 128Mi}
          securityContext: &security
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rpp}
            - {name: tokens, mountPath: /tokens, readOnly: true}
      containers:
        - name: prometheus
          image: quay.io/prometheus/prometheus:v3.5.0
          args:
            - --config.file=/etc/rpp-prometheus/prometheus.yml
            - --storage.tsdb.path=/var/lib/rpp/prometheus
            - --storage.tsdb.retention.size=8GB
          ports:
            - {name: http, containerPort: 9090}
          readinessProbe:
            httpGet: {path: /-/ready, port: http}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 1Gi}
          securityContext: *security
          volumeMounts:
            - {name: data, mountPath: /var/lib/rpp}
            - {name: config, mountPath: /etc/rpp-prometheus, readOnly: true}
            - {name: alerts, mountPath: /etc/rpp-alerts, readOnly: true}
        - name: renew
          image: rpp-node
          command: [rpp-container, renew]
          env:
            - {name: RPP_DATA, value: /var/lib/rpp/auditor}
          resources: *small
          securityContext: *security
          volumeMounts:
            - {name: data, mountPath: /var/lib/rpp}
      volumes:
        - {name: config, configMap: {name: rpp-prometheus}}
        - {name: alerts, configMap: {name: rpp-alerts}}
        - name: tokens
          secret: {secretName: rpp-auditor-token, optional: true, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
