# The recovery from a backup; docs/operate/kubernetes.md has the steps.
#   kubectl apply -k deploy/kubernetes/recover
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: rpp
resources: [job.yaml]
images:
  - name: rpp-node # as in ../kustomization.yaml
    newName: rpp-node
    newTag: 0.10.0
