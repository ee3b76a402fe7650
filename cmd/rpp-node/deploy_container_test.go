package main

import (
	"fmt"
	"path/filepath"
	"runtime"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/prover/testenv"
)

// The entry point of the image founds a cluster once, joins with a pool token, brings a retired
// worker back, keeps a removed worker out, and passes signals on.
func TestContainerEntryPoint(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		testenv.SkipMissing(t, "needs Linux")
	}
	testenv.FullOnly(t, "starts a cluster with a worker")
	entry, err := filepath.Abs(filepath.Join(deployDir, "container", "rpp-container"))
	if err != nil {
		t.Fatal(err)
	}
	script := fmt.Sprintf("entry=%s voter_port=%d worker_port=%d\n", cli.ShellQuote(entry), threePorts(t.Cleanup), threePorts(t.Cleanup)) + `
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
token() { rpp-node cluster token create "$@" --data a > token; }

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
