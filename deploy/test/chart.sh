#!/bin/sh
# Installs the chart on a real control plane of Kubernetes, and checks that its pods are admitted at the level "restricted" and get
# machines. There is no kubelet, so no container runs. Needs root, openssl, and these programs of conda-forge on the PATH:
#   micromamba create -p FOLDER -c conda-forge kubernetes-server=1.34.3 kubernetes-client=1.34.3 kubernetes-helm=4.2.0 etcd=3.4.16
set -eu
# shellcheck source=sandbox.sh
. "$(dirname "$0")/sandbox.sh"
chart=$root/deploy/helm/holdfast
export KUBECONFIG="$work/kubeconfig" KUBECACHEDIR="$work/cache"

start_control_plane() {
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" > tokens.csv
  openssl genrsa -out accounts.key 2048
  start etcd etcd --data-dir etcd
  start api-server kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certs --token-auth-file tokens.csv \
    --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/24 \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key --service-account-issuer https://127.0.0.1 \
    --disable-admission-plugins TaintNodesByCondition
  kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority certs/apiserver.crt
  kubectl config set-credentials admin --token "$token"
  kubectl config set-context test --cluster test --user admin
  kubectl config use-context test
  await "the API server is ready" isolated kubectl get --raw /readyz
  start scheduler kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
  start controllers kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
    --controllers statefulset,deployment,job,replicaset,serviceaccount,persistentvolume-binder
}

add_machine() {
  isolated kubectl create -f - << END
apiVersion: v1
kind: Node
metadata: { name: $1, labels: { kubernetes.io/hostname: $1 } }
status: { capacity: { cpu: 32, memory: 128Gi, pods: 100 } }
END
}

# install_chart NAME HELM_OPTION...
install_chart() {
  for volume in 1 2 3; do
    cat << END
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: $1-$volume }
spec: { capacity: { storage: 20Gi }, accessModes: [ReadWriteOnce], hostPath: { path: $work/$1-$volume } }
END
  done | isolated kubectl create -f -
  isolated helm install "$@" "$chart"
}

# has_placed NAME COUNTS: whether the machines have these numbers of the release's nodes and mirrors.
has_placed() {
  isolated kubectl get events --field-selector type=Warning
  [ "$(isolated kubectl get pods -l "app.kubernetes.io/instance=$1,!job-name" -o 'jsonpath={.items[*].spec.nodeName}' |
    xargs -r -n 1 | sort | uniq -c | awk '{ print $1 }' | xargs)" = "$2" ]
}

is_pending() {
  isolated kubectl wait pod "$1" --for 'jsonpath={.status.conditions[0].reason}=Unschedulable' --timeout 1s
}

start_control_plane
isolated kubectl label namespace default pod-security.kubernetes.io/enforce=restricted

add_machine first
! isolated helm install open "$chart" || fail "the chart has installed an open cluster unasked"
install_chart log --set insecure=true
await "one machine has three nodes" has_placed log 3
await "the pod that forms the cluster has a machine" isolated kubectl wait pod -l job-name=log-init --for condition=PodScheduled --timeout 1s
install_chart tuned -f "$root/deploy/test/chart-values.yaml" --set settings.HOLDFAST_SECURITY=insecure
await "one machine has three nodes and a mirror" has_placed tuned 4
isolated helm upgrade tuned "$chart" -f "$root/deploy/test/chart-values.yaml" --set certificates.secret=certificates
isolated kubectl apply -f "$root/deploy/helm/recover-pod.yaml"

add_machine second
add_machine third
install_chart secured --set certificates.secret=certificates
await "each of three machines has one node" has_placed secured "1 1 1"
isolated kubectl cordon "$(isolated kubectl get pod secured-0 -o 'jsonpath={.spec.nodeName}')"
isolated kubectl delete pod secured-0 --force
await "the node of a drained machine does not join another node" is_pending secured-0
