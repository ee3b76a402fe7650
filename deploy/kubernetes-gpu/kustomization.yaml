# The cluster of ../kubernetes with one NVIDIA GPU for each worker. It needs NVIDIA's device plugin.
#   kubectl apply -k deploy/kubernetes-gpu
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../kubernetes]
patches:
  - path: workers.yaml
