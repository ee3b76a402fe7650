package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// section is a part of a document, from its heading to the next one.
func section(t *testing.T, file, heading string) string {
	b, err := os.ReadFile(filepath.Join("..", "..", file))
	if err != nil {
		t.Fatal(err)
	}
	_, text, found := strings.Cut(string(b), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no section %q", file, heading)
	}
	text, _, _ = strings.Cut(text, "\n## ")
	return text
}

// Three voters are killed for good, their disks are gone. The runbook's own commands bring
// back a cluster that lists the old jobs, has their proofs, knows its validators and workers,
// and proves what was lost. After the loss, the script waits only where the document does.
func TestRunbookRecovers(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	backup := regexp.MustCompile(`rpp-node cluster backup .*\n`).FindString(readManualPage(t, "operate/backup.md"))
	var recovery []string
	for _, m := range regexp.MustCompile("(?ms)^```sh\n(.*?)^```$").FindAllStringSubmatch(section(t, "docs/operate/backup.md", "Recover after the loss of every voter"), -1) {
		recovery = append(recovery, m[1])
	}
	if backup == "" || len(recovery) != 2 {
		t.Fatalf("backup %q, %d blocks that recover", backup, len(recovery))
	}
	script := `
PATH=.:$PATH
wait_for() { end=$((SECONDS + 600)); until eval "$1"; do [ $SECONDS -lt $end ] || { echo "never: $1"; exit 1; }; sleep 0.5; done; }
printf '[store]\nmin_free = "1MiB"\nmin_free_share = 0.001\nballast = "1MiB"\n[limits]\nwait_for_worker = "1h"\n[log]\nlevel = "warn"\n' > small.toml
export RPP_CONFIG=small.toml
echo 'correct horse battery staple' > passphrase
rpp-node init --data /var/lib/rpp --name a --cluster prod --chain-id 7 --listen 10.0.0.1:7400 --passphrase-file passphrase
mv /var/lib/rpp/root.sealed .
rpp-node start --data /var/lib/rpp --listen 10.0.0.1:7400 --name a & voters=$!
wait_for 'rpp-node cluster members --data /var/lib/rpp | grep leader'
rpp-node start --data b --name b --listen 10.0.0.2:7400 --join "$(rpp-node tokens create voter --data /var/lib/rpp)" & voters="$voters $!"
rpp-node start --data c --name c --listen 10.0.0.3:7400 --join "$(rpp-node tokens create voter --data /var/lib/rpp)" & voters="$voters $!"
rpp-node worker --data w --name w --listen 10.0.1.1:7400 --threads 1 --memory 1GiB --join "$(rpp-node tokens create worker --data /var/lib/rpp)" & worker=$!
rpp-node join "$(rpp-node tokens create validator --tenant acme --data /var/lib/rpp)" --data me
wait_for '[ "$(rpp-node cluster members --data /var/lib/rpp | grep -c -e follower -e leader)" = 3 ]'
wait_for 'rpp-node cluster members --data /var/lib/rpp | grep "^w .* alive"'
rpp-node status --verbose --wait-healthy 5m --data /var/lib/rpp
rpp-node witness sample --family pruning --size 16 --seed 1 -o one.json
rpp-node witness sample --family pruning --size 16 --seed 2 -o two.json
rpp-node submit --family pruning --witness one.json --idempotency-key one --wait --as me
kill -9 $worker
rpp-node submit --family pruning --witness two.json --idempotency-key two --as me
` + backup + `
kill -9 $voters
rm -rf /var/lib/rpp b c
echo ==== all voters are gone
` + recovery[0] + `
rpp-node worker --data w --listen 10.0.1.1:7400 --name w --threads 1 --memory 1GiB &
` + recovery[1] + `
rpp-node jobs list --as me
rpp-node jobs fetch --idempotency-key one -o one.proof --as me
rpp-node verify one.proof --chain-id 7
rpp-node submit --family pruning --witness two.json --idempotency-key two --wait --as me
`
	// Nodes go on in the background, on ports of this machine, in this folder.
	script = regexp.MustCompile(`(?m)^(rpp-node start --data /var/lib/rpp)$`).ReplaceAllString(script, "$1 --listen 10.0.0.1:7400 &")
	script = strings.ReplaceAll(script, "/var/lib/rpp", "data")
	ports := map[string]string{}
	script = regexp.MustCompile(`10\.0\.[01]\.[0-9]:7400`).ReplaceAllStringFunc(script, func(shown string) string {
		if ports[shown] == "" {
			ports[shown] = "127.0.0.1:" + strconv.Itoa(threePorts(t.Cleanup))
		}
		return ports[shown]
	})
	out, err := paste(t, script)
	_, after, _ := strings.Cut(out, "==== all voters are gone")
	for _, want := range []string{ // workers get the new gossip key by themselves
		`(?m)^recovered cluster prod, chain 7, as of .*: 2 jobs, 1 proof$`,
		`(?m)^voters removed permanently: a, b, c$`,
		`(?m)^[0-9a-f]{64} +pruning +witness +acme +two$`,
		`(?m)^[0-9a-f]{16} +pruning/block-16 +failed `,
		`(?m)^[0-9a-f]{16} +pruning/block-16 +released `,
		`(?m)^verified pruning/block-16 production`,
		`(?m)^proved pruning/block-16 in `,
		`(?m)^w +worker +alive +- +healthy `,
		`(?m)^rpp1\.`,
	} {
		if !regexp.MustCompile(want).MatchString(after) {
			t.Errorf("no %q", want)
		}
	}
	if err != nil || t.Failed() {
		t.Errorf("%v\n%s", err, out)
	}
}
