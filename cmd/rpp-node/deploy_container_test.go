package main

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/platform/testenv"
)

// podScript begins a script in which the function pod runs the image's entry point as a process. Each of the named
// variables gets a free port.
func podScript(t *testing.T, ports ...string) string {
	t.Helper()
	if runtime.GOOS != "linux" {
		testenv.SkipMissing(t, "needs Linux")
	}
	entry, err := filepath.Abs(filepath.Join(deployDir, "container", "rpp-container"))
	if err != nil {
		t.Fatal(err)
	}
	script := "entry=" + cli.ShellQuote(entry)
	for _, name := range ports {
		script += fmt.Sprintf(" %s=%d", name, threePorts(t.Cleanup))
	}
	return script + `
trap '[ $? = 0 ] || tail -n 20 *.log' EXIT
await() { for i in $(seq 600); do if eval "$1"; then return; fi; sleep 0.4; done; echo "never: $1"; exit 1; }
mkdir bin
printf '#!/bin/sh\necho "$POD"\n' > bin/hostname
chmod +x bin/hostname
export PATH=$PWD/bin:$PATH RPP_FOUNDER=a RPP_CLUSTER=prod RPP_PASSPHRASE='correct horse battery staple' RPP_ADVERTISE=127.0.0.1
mkdir tokens
pod() { # name, volume, port, arguments
	mkdir -p $2
	printf '[listen]\napi = "127.0.0.1:%d"\ngossip = "127.0.0.1:%d"\nhttp = ""\n' $3 $(($3 + 1)) > $2/config.toml
	printf '[store]\nmin_free = "1MiB"\nmin_free_share = 0.001\nballast = "1MiB"\n' >> $2/config.toml
	POD=$1 RPP_DATA=$2 RPP_LISTEN=127.0.0.1:$3 RPP_TOKEN_FILE=tokens/$1 "$entry" "${@:4}" > $2.log 2>&1 &
}
`
}

// The entry point of the image founds a cluster once, joins with a pool token, brings a retired
// worker back, keeps a removed worker out, and passes signals on.
func TestContainerEntryPoint(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster with a worker")
	script := podScript(t, "voter_port", "worker_port") + `
token() { rpp-node tokens create "$@" --data a > token; }

pod a a $voter_port voter
await 'grep -q "runs: API" a.log'
pod w w $worker_port worker --threads 1 --memory 1GiB
worker=$!
token worker --pool pods --limit 2 --ttl 8760h
mv token tokens/w
await 'grep -q "runs: API" w.log'
cp w/identity/node.key first.key

kill $worker
wait $worker
grep 'w: draining' w.log

await 'rpp-node cluster members --data a > members && ! grep -q "^w " members'
pod w w $worker_port worker --threads 1 --memory 1GiB
worker=$!
await 'rpp-node cluster members --data a | grep "^w .* alive"'
grep 'joins again with a fresh data directory' w.log
if cmp -s first.key w/identity/node.key; then echo 'the worker kept its key'; exit 1; fi

stays_out() { await "! kill -0 $1 2> /dev/null"; grep 'rpp-node: C106-revoked' w.log; }
rpp-node cluster remove w --data a
stays_out $worker
pod w w $worker_port worker --threads 1 --memory 1GiB
stays_out $!

token auditor
POD=prometheus RPP_DATA=auditor RPP_TOKEN=$(cat token) "$entry" join-auditor
rpp-node cluster members --as auditor

token operator
mkdir backups
POD=backup RPP_DATA=backup RPP_TOKEN=$(cat token) "$entry" backup backups
POD=another RPP_DATA=backup "$entry" backup backups
rpp-node cluster verify-backup --proofs "$(ls backups/day-?.backup | head -n 1)"

pod a empty $worker_port voter
await 'grep -q "waiting for a token" empty.log'
test ! -e empty/member.json
`
	if out, err := paste(t, script); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// The steps of "Recover" in docs/operate/kubernetes.md, with processes for pods and files for secrets. Two of three voters
// are lost, and the first of them has tried to join with its new, empty volume.
func TestContainerRecoveryGate(t *testing.T) {
	testenv.Gate(t, "gate-kubernetes")
	command := deployed(t, "kubernetes/recover/job.yaml", "spec.template.spec.containers.recover.command")
	command = strings.NewReplacer("[rpp-container ", "", "]", "", " /", " ", "$(BACKUP)", "last.backup").Replace(command)
	script := podScript(t, "a", "b", "c", "w", "late") + "recover=(" + command + ")" + `
export RPP_CHAIN_ID=7
token() { rpp-node tokens create "$@" --data $first > token; }
admit() { # name, volume, port
	token voter
	mv token tokens/$1
	pod "$@" voter
}
work() { pod $1 $1 $2 worker --threads 1 --memory 1GiB; }
voters() { await "rpp-node cluster members --data $first | grep -c 'follower\|leader' | grep -x 3"; }
alive() { await "rpp-node cluster members --data $first | grep '^$1 .* alive'"; }
prove() { rpp-node circuits sample $1 --log-rows 6 --seed $2; rpp-node submit $1 --retry --as me; }

first=a
pod a a $a voter
lost=$!
await 'grep -q "runs: API" a.log'
admit b b $b
survivor=$!
admit c c $c
lost+=" $!"
voters
token worker --pool pods --limit 4
cp token tokens/w
cp token tokens/late
work w $w
alive w
rpp-node circuits enable --data a
token validator --tenant acme
rpp-node join - --data me < token
token operator
mkdir backups recovery
POD=backup RPP_DATA=backup RPP_TOKEN=$(cat token) "$entry" backup backups
prove before 1
mv a/root.sealed recovery

kill -9 $lost
cp tokens/b tokens/a
pod a a2 $a voter
await 'test -e a2/identity/node.key'
kill -9 $! $(cat /proc/$!/task/*/children)
RPP_DATA=backup rpp-node cluster backup --stale -o backups/last.backup --as backup --api 127.0.0.1:$b
rpp-node cluster verify-backup backups/last.backup
kill -9 $survivor

pod a b $a "${recover[@]}"
if wait $!; then echo 'the recovery has replaced the data of a voter'; exit 1; fi
pod a a2 $a "${recover[@]}"
wait $!
first=a2
pod a a2 $a voter
await 'grep -q "runs: API" a2.log'
admit b b2 $b
admit c c2 $c
voters
alive w

# The old pool token is invalid, and a waiting pod takes the new one.
work late $late
await 'grep -q C103-token late.log'
token worker --pool pods --limit 4
mv token tokens/late
alive late

rpp-node status --wait-healthy 5m --data a2
rpp-node jobs fetch "$(grep -om 1 '[0-9a-f]\{64\}' <(rpp-node jobs list --json --as me))" -o again.proof --as me
cmp before.proof again.proof
prove after 2
POD=backup RPP_DATA=backup "$entry" backup backups
`
	out, err := paste(t, script)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	fmt.Println("recovery voters=3 workers=2 proofs_lost=0")
}
