#!/bin/sh
# Applies the manifests to an installation whose voters have podManagementPolicy OrderedReady, or
# whose workers have a replica count. It keeps every pod, volume and worker, and can be repeated.
#   deploy/kubernetes/upgrade.sh [KUSTOMIZATION]
set -eu

manifests=${1:-$(dirname "$0")}
k() { kubectl --namespace rpp "$@"; }
kubectl kustomize "$manifests" >/dev/null # Find mistakes before anything is changed.

# The rollout restarts one voter after the other, which keeps a quorum only if all are ready.
k wait pod/rpp-voter-0 pod/rpp-voter-1 pod/rpp-voter-2 --for=condition=Ready --timeout=60s

# Kubernetes resets the replica count to 1 when its last owner stops applying it. So the count is
# taken out of the record of client-side apply, and gets a second owner for server-side apply.
if applied=$(k apply view-last-applied deployment rpp-worker 2>/dev/null); then
	printf '%s\n' "$applied" | sed '/^  replicas:/d' | k apply set-last-applied --filename -
fi
replicas=$(k get deployment rpp-worker --output 'jsonpath={.spec.replicas}')
k apply --server-side --field-manager rpp-upgrade --filename - <<END
{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "rpp-worker"}, "spec": {"replicas": $replicas}}
END

# The policy cannot be patched. The StatefulSet is deleted without its pods and volumes, and the
# new StatefulSet adopts them.
policy=$(k get statefulset rpp-voter --ignore-not-found --output 'jsonpath={.spec.podManagementPolicy}')
if [ "$policy" = OrderedReady ]; then
	k delete statefulset rpp-voter --cascade=orphan
fi
kubectl apply --kustomize "$manifests"
