# kubectl apply -k deploy/kubernetes; docs/operate/kubernetes.md has the steps.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: rpp
resources: [namespace.yaml, quorum-policy.yaml, voters.yaml, workers.yaml, autoscaling.yaml]
images:
  - name: rpp-node # set the image's name in your registry, and its version
    newName: rpp-node
    newTag: 0.10.0 # Give each build a tag of its own, so that a restart never upgrades a node.
