#!/bin/bash
# Makes the data fixture of a release, once, with the binary of that release:
#   RPP=/path/to/rpp-node make-release-data.sh COMMIT.tar.zst
# The archive holds a small cluster that cluster/node/local can start again, and files that the
# release has written for its users. The script prints the time to enter in release_test.go.
set -euo pipefail

archive=$(realpath -m "${1:?usage: RPP=PROGRAM make-release-data.sh ARCHIVE}")
RPP=$(realpath "${RPP:?must name the binary of the release}")
here=$(realpath "$(dirname "$0")")
samples=$here/../../../../prover/usercircuit/testdata
work=$(mktemp -d)
trap 'jobs -p | xargs -r kill || true; wait; rm -rf "$work"' EXIT
go build -C "$here" -o "$work/calls" ./calls
mkdir "$work/cluster" "$work/cluster/proofs" "$work/cluster/files"
cd "$work/cluster"

# The cluster keeps its ports for ever, so they must lie above those that other tests draw (see ports.go).
port=$((20000 + RANDOM % 12000))
for node in voter-1 voter-2 voter-3 worker-1; do
  printf '{"API":"127.0.0.1:%d","Gossip":"127.0.0.1:%d","HTTP":"127.0.0.1:%d"}' $port $((port + 1)) $((port + 2)) > $node.ports
  port=$((port + 3))
done
start_cluster() {
  rm -f ../dev.json
  "$RPP" dev --voters 3 --workers 1 --threads 1 --data . --json > ../dev.json & dev=$!
  until [ -s ../dev.json ]; do kill -0 "$dev"; sleep .2; done
}
stop() { kill "$1"; wait "$1" || true; }
start_cluster
RPP_API=$(grep -o -m1 '127.0.0.1:[0-9]*' voter-1.ports | sed -n 1p)
export RPP_API RPP_DATA=voter-1
token() { "$RPP" tokens create "$@"; }
submit() { "$RPP" submit --as validator-acme "$@"; }
"$RPP" join "$(token validator --tenant acme)" --data validator-acme
"$RPP" join "$(token auditor)" --data auditor
"$RPP" join "$(token worker)" --data ../gone --name gone

# One proof of each family, and a bundle. The leader also stores their timelines and their load.
for sample in transaction/single state/block-4 pruning/block-16 uptime/hour-3 consensus/validators-8; do
  f=${sample%/*}
  "$RPP" witness sample --family "$f" --variant "${sample#*/}" --seed 1 -o "../$f.json"
  submit --family "$f" --witness "../$f.json" --idempotency-key "$f-1" -o "proofs/$f.proof"
done
"$RPP" witness sample --family state --variant segment-4 --bundle 2 --seed 1 -o ../segment.json
submit --family state --bundle ../segment-001.json ../segment-002.json -o files/state.bundle

# The tenant never fetches this proof.
"$RPP" witness sample --family pruning --variant block-16 --seed 2 -o ../unfetched.json
submit --family pruning --witness ../unfetched.json --idempotency-key unfetched-1 --detach
"$RPP" jobs watch unfetched-1 --as validator-acme

# A registered circuit with a released job, a history of one proof, and a pool with capacity for one worker.
"$RPP" circuits enable
"$RPP" circuits sample files/mine
submit --circuit files/mine.circuit --statement files/mine.statement --traces files/mine.traces \
  --idempotency-key mine-1 -o files/mine.proof
submit --family pruning --witness ../pruning.json --aggregate --history main --items-out files/main.items.json -o files/main.aggregate
token worker --pool spot --limit 1 --ttl 2160h > files/pool.token

# A second tenant has a Goldilocks job, limits and usage. A third tenant is suspended.
"$RPP" join "$(token validator --tenant gold)" --data validator-gold
for ending in circuit statement traces; do cp "$samples/08-batch-goldilocks5-sha256-plain.$ending" "files/gold.$ending"; done
"$RPP" circuits enable --floor 0
"$RPP" submit --as validator-gold --circuit files/gold.circuit --statement files/gold.statement \
  --traces files/gold.traces --idempotency-key gold-1 -o files/gold.proof
"$RPP" tenants set gold --weight 3 --jobs 40 --devices 2 --stored 20GiB
"$RPP" tenants set '*' --devices 8
"$RPP" tenants suspend late --reason unpaid
# The leader records device time about every 10 seconds.
until "$RPP" tenants usage --tenant gold --period total --json > files/usage.json && grep -q '"device_ms": [1-9]' files/usage.json; do
  kill -0 "$dev"
  sleep 1
done

# A backup with proofs is restored. The user keeps the backup and its digest.
"$RPP" cluster backup -o files/proofs.backup --json > files/proofs.backup.json
"$RPP" cluster restore files/proofs.backup --yes

# A fourth voter has an operator in its data directory, and both are removed. A copy of that operator is kept.
"$RPP" join "$(token voter)" --data ../retired --name retired --listen "127.0.0.1:$port"
"$RPP" start --data ../retired --listen "127.0.0.1:$port" & retired=$!
until "$RPP" cluster members | grep -q '^retired .*follower'; do kill -0 "$retired"; sleep .2; done
"$RPP" tokens list --data ../retired --api "127.0.0.1:$port"
sleep 5 # The voter reports its operator to the leader.
cp -r ../retired/operator retired-operator
"$RPP" cluster remove retired
stop "$retired"

# An operator changes settings on the running cluster.
"$RPP" cluster settings set store.keep_proofs 2160h
"$RPP" cluster settings set limits.key_grace 100h
"$RPP" cluster settings set limits.tenant_jobs 777

# A request with a known ID sets a tenant's weight, which then changes again.
../calls weight
"$RPP" tenants set once --weight 5

"$RPP" validator vrf rotate --epoch 5 --as validator-acme
"$RPP" cluster remove gone
"$RPP" keys rotate pruning
"$RPP" incident contain --family uptime --since 1h --id drill
"$RPP" incident lift drill

# Dual control stays on. The request to turn it off is in the snapshot; its approval follows in
# the log and is left unused.
name() { "$RPP" cluster dual-control show "$@" | sed -n 's/^you are \([^ ]*\).*/\1/p'; }
"$RPP" cluster dual-control on "$(name)" "$(name --as auditor)"
request=$({ "$RPP" cluster dual-control off 2>&1 || true; } | sed -n 's/.*request \([0-9][0-9]*\).*/\1/p' | sed -n 1p)
"$RPP" cluster snapshot
"$RPP" cluster dual-control approve "$request" --as auditor
"$RPP" cluster backup -o cluster.backup

# This job is accepted and not proved, because no worker takes new work. Only a new leader accepts such a job.
"$RPP" cluster drain worker-1
"$RPP" cluster transfer
submit --family pruning --witness ../pruning.json --profile production-fast --idempotency-key pruning-2 \
  --deadline 2h --priority 10 --max-workers 1

# The state records who has cancelled this job.
submit --family pruning --witness ../unfetched.json --profile production-fast --idempotency-key cancelled-1
"$RPP" jobs cancel cancelled-1 --as validator-acme
"$RPP" jobs show cancelled-1 --as validator-acme --json > files/cancelled.json

"$RPP" jobs list --as validator-acme --json > jobs.json
"$RPP" status --json > status.json
"$RPP" keys derive --family transaction --profile production --keys keys
"$RPP" capacity record --since 1d -o files/load.jsonl
"$RPP" evidence collect -o files/evidence.tar.gz jobs.json
stop "$dev"
rm -f ./*/data/BALLAST

# Voters encrypt values in pieces, so the archive could not compress them. Only a backup of a copy of the cluster has such a circuit.
cp -a . ../copy
cd ../copy
mkdir circuit-in-pieces
start_cluster
../calls pieces
"$RPP" cluster backup -o circuit-in-pieces/backup
stop "$dev"
cd ../cluster
mv ../copy/circuit-in-pieces .

# A cluster of 'dev' has no sealed root, so this one belongs to a cluster that never ran.
unset RPP_API RPP_DATA
echo 'only for this test' > files/passphrase
"$RPP" init --data ../sealed --name a --cluster sealed --listen 127.0.0.1:7400 --passphrase-file files/passphrase
mv ../sealed/root.sealed files/

tar --sort=name --owner=0 --group=0 --numeric-owner -cf - . | zstd -q -f -19 --long=26 -o "$archive"
echo "made at $(date -u '+%F %T') UTC"
