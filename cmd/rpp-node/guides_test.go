package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"rpp-node/prover/platform/testenv"
)

const rememberIdentities = "export RPP_REMEMBER=$PWD/remembered\n"

// The tutorial's commands print the output that the tutorial shows.
func TestTutorial(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	transcript{
		pages:        []string{"use/tutorial.md"},
		setup:        rememberIdentities,
		placeholders: machinePlaceholders,
		stages: map[string]stage{ // The tutorial says to repeat this command.
			`rpp-node status --data a | grep -e ^voters -e ^workers`: {until: []string{"^voters *3 alive", "^workers *1 alive"}},
		},
	}.check(t)
}

// developmentCluster is a script that starts a development cluster, and writes the sample circuit mine.
const developmentCluster = `
rpp-node dev --voters 1 --workers 1 --data d >dev.log 2>&1 &
until grep -qs 'the cluster is running' dev.log; do sleep 0.2; done
rpp-node circuits sample mine
`

// The guide's commands have a cluster prove a user's circuit.
func TestClusterCircuitsGuide(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	transcript{
		pages:        []string{"use/cluster-jobs.md"},
		setup:        rememberIdentities + developmentCluster,
		placeholders: machinePlaceholders,
	}.check(t)
}

// The witness that the guide shows is valid and can be proved. The guide's Python program writes that witness.
func TestWitnessGuide(t *testing.T) {
	t.Parallel()
	page := readManualPage(t, "chain/guide.md")
	witness := fencedBlock(t, page, "json")
	transcript{pages: []string{"chain/guide.md"}, setup: writeFile("block.json", witness), placeholders: machinePlaceholders}.check(t)
	t.Run("python", func(t *testing.T) {
		python, err := exec.LookPath("python3")
		if err != nil {
			testenv.SkipMissing(t, "python3 is not installed")
		}
		out, err := exec.CommandContext(t.Context(), python, "-I", "-c", fencedBlock(t, page, "python")).CombinedOutput()
		if err != nil || string(out) != witness {
			t.Errorf("the program does not print the witness that the page shows: %v\n%s", err, out)
		}
	})
}

// productionCluster is a script that makes the cluster of the production checklist, in which the tenant acme has one
// proof. The shell then stands for the first voter's machine, and has a systemctl for that voter.
const productionCluster = `
printf '[store]\nmin_free = "1MiB"\nmin_free_share = 0.001\nballast = "1MiB"\n' >small.toml
echo 'correct horse battery staple' >passphrase
node() { RPP_CONFIG=small.toml exec rpp-node "$@" >"$3.log" 2>&1; }
token() { rpp-node tokens create "$@" --data /var/lib/rpp; }
systemctl() { [ "$*" = 'stop rpp-node' ] && kill $a && wait $a; }
prove() { rpp-node circuits sample mine --seed $1 && rpp-node submit mine --retry --idempotency-key block-$1 --as me; }

RPP_CONFIG=small.toml rpp-node init --data /var/lib/rpp --name a --cluster prod --chain-id 7 --listen 10.0.0.1:7400 --passphrase-file passphrase
mv /var/lib/rpp/root.sealed .
node start --data /var/lib/rpp --name a --listen 10.0.0.1:7400 & a=$!
node start --data b --name b --listen 10.0.0.2:7400 --join "$(token voter)" &
node start --data c --name c --listen 10.0.0.3:7400 --join "$(token voter)" & c=$!
node worker --data w1 --name w1 --listen 10.0.0.4:7400 --threads 1 --memory 1GiB --join "$(token worker)" &
rpp-node join "$(token validator --tenant acme)" --data me
rpp-node join "$(token operator)" --data operator
export RPP_DATA=/var/lib/rpp
rpp-node circuits enable
until [ "$(rpp-node cluster members | grep -c -e follower -e leader -e '^w1 .* alive')" = 4 ]; do sleep 0.5; done
prove 7
`

// varyingValues match the parts of an operator's output that depend on the clock, on random keys or on an election.
var varyingValues = []*regexp.Regexp{
	regexp.MustCompile(`\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d:\d\d(?:\.\d+)?Z?)?`),
	regexp.MustCompile(`\b(?:[0-9a-f]{64}|[0-9a-f]{16}|[0-9a-f]{8})\b`),
	regexp.MustCompile(`\b(?:\d+(?:\.\d+)?(?:µs|ms|s|m|h))+\b`),
	regexp.MustCompile(`\b\d+(?:\.\d+)? (?:bytes|B|[KMGTP]iB|%|proofs an hour|records|of 3 voters|not known)`),
	regexp.MustCompile(`\b(?:term|index|head|record) \d+`),
	regexp.MustCompile(`\bleader(?: [abc]\b)?|\bfollower\b|issuer of [abc]\b`),
}

// The operator's guides show what their commands print on one cluster. The pages run in this order, because the last
// two each stop a voter.
func TestOperatorGuides(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "starts a cluster")
	transcript{
		pages: []string{
			"use/follow-jobs.md", "operate/operating.md", "operate/tenants.md", "operate/certificates.md",
			"operate/audit.md", "operate/monitoring.md", "operate/backup.md",
		},
		setup:        productionCluster,
		placeholders: []placeholder{versionPlaceholder, tokenPlaceholder},
		varying:      varyingValues,
		stages: map[string]stage{
			"rpp-node jobs show block-7 --as me": {until: []string{"^  split "}},
			"rpp-node cluster members":           {until: []string{"^a .* healthy .*iB", "^b .* healthy .*iB", "^c .* healthy .*iB", "^w1 .* healthy .*iB", " leader "}},
			"rpp-node join TOKEN --data /var/lib/rpp --name w2 --listen 10.0.0.5:7400 # on w2": {
				before: `TOKEN=$(cat "$output"); mkdir w2; cd w2`,
			},
			"rpp-node cluster drain w1": {before: "cd ..; rpp-node cluster remove w2"},
			"rpp-node tenants list":     {before: "rpp-node cluster drain w1 --undo", until: []string{" 0 of 1000 "}},
			"rpp-node audit verify":     {until: []string{"compared with the anchor"}},
			"rpp-node status": {
				before: "rpp-node cluster settings reset store.quota",
				until:  []string{": healthy;", "^voters *3 alive.*1 more", "^devices *0 busy, 1 idle"},
				lines:  6,
			},
			"rpp-node status # after voter c has crashed": {
				before: "kill -9 $c",
				until:  []string{": degraded; leader", "c is dead$", "^voters *2 alive", "^devices *0 busy, 1 idle"},
				lines:  8,
			},
			"rpp-node cluster verify-backup cluster.backup --digest HEX":                       {before: `HEX=$(grep -oE '[0-9a-f]{64}' "$output")`},
			"rpp-node cluster restore cluster.backup --digest HEX --data /var/lib/rpp # fails": {before: "prove 8"},
		},
	}.check(t)
}

// The planner is deterministic for given times, so the test takes recorded times, and compares every figure.
func TestCapacityGuide(t *testing.T) {
	t.Parallel()
	testenv.FullOnly(t, "simulates several fleets")
	rates, err := os.ReadFile(filepath.Join("testdata", "guides", "rates.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	const page = "operate/capacity.md"
	kinds := fence("toml").FindAllStringSubmatch(readManualPage(t, page), -1)
	if len(kinds) != 2 {
		t.Fatalf("the page has %d files of kinds, want 2", len(kinds))
	}
	setup := "rpp-node circuits sample mine --log-rows 16 --columns 64\n" +
		writeFile("rates.jsonl", string(rates)) + writeFile("kinds.toml", kinds[0][1]) + writeFile("spot.toml", kinds[1][1])
	transcript{pages: []string{page}, setup: setup}.check(t)
}

// The guide's Python program writes a statement and traces that can be proved.
func TestFilesGuide(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("python3"); err != nil {
		testenv.SkipMissing(t, "python3 is not installed")
	}
	const page = "use/files.md"
	program := fencedBlock(t, readManualPage(t, page), "python")
	transcript{pages: []string{page}, setup: writeFile("fibonacci.py", program), placeholders: machinePlaceholders}.check(t)
}
