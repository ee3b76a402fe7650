apiVersion: apps/v1
kind: Deployment
metadata:
  name: rpp-worker
  namespace: rpp
spec:
  strategy:
    rollingUpdate: {maxUnavailable: 1} # there may be no spare GPU for an additional pod
  template:
    spec:
      # Add "runtimeClassName: nvidia" if NVIDIA's runtime is not the default of your nodes.
      tolerations:
        - {key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}
      containers:
        - name: node
          command: [rpp-container, worker, --drain-timeout=61m, --device, "cuda:0"]
          env:
            - {name: NVIDIA_DRIVER_CAPABILITIES, value: "compute,utility"}
            - {name: CUDA_CACHE_PATH, value: /tmp/cuda} # the root file system is read-only
          # The memory limit must let the CPU finish a GPU's proof: see docs/operate/gpu.md.
          resources:
            requests: {cpu: "6", memory: 32Gi}
            limits: {memory: 32Gi, nvidia.com/gpu: 1}
