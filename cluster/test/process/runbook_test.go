//go:build linux

package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/test/nodelog"
	"rpp-node/cluster/test/process/netlab"
	"rpp-node/prover/platform/testenv"
)

// TestRunbookGate does what docs/runbook.md says, from top to bottom, on a cluster that was
// founded as docs/operate/production.md says. Before the steps of an incident it makes the incident,
// after them it looks whether it is over.
func TestRunbookGate(t *testing.T) {
	testenv.Gate(t, "gate-runbook")
	needSandbox(t)
	o := newOperator(t)
	o.found()
	began, resolved := 0, 0
	var open *incident
	closeOne := func() {
		if open == nil {
			return
		}
		if err := open.over(o); err != nil {
			t.Errorf("%s goes on: %v", open.section, err)
		} else {
			resolved++
		}
		open = nil
	}
	steps := readSteps(t, "docs/runbook.md")
	for i, s := range steps {
		if i == 0 || steps[i-1].section != s.section {
			closeOne()
			if in := incidentOf(s.section); in != nil {
				began++
				open = in
				if err := in.begin(o); err != nil {
					t.Fatalf("%s can't be made: %v", s.section, err)
				}
			}
		}
		if !testenv.FullSize(t) && elsewhere.MatchString(s.command) {
			t.Run("long command", func(t *testing.T) { testenv.SkipToStep(t, "make gate-runbook SCALE=1") })
			continue
		}
		start := time.Now()
		o.follow(s)
		t.Logf("%s, on %s: %v: %s", s.section, s.machine, time.Since(start).Round(time.Millisecond), s.command)
	}
	closeOne()
	if err := o.contain("drill"); err != nil {
		t.Errorf("'incident contain' under load: %v", err)
	}
	fmt.Printf("runbook commands=%d failed=%d incidents=%d resolved=%d\n", o.commands, o.failed, began, resolved)
	if began != len(incidents) || resolved != began || o.failed > 0 || o.commands < 20 {
		t.Errorf("%d of %d incidents, %d resolved, %d of %d commands failed", began, len(incidents), resolved, o.failed, o.commands)
	}
}

// The production checklist runs as written, on a machine for each node and for the user. It ends with the
// proof of a user's circuit in a backup that has been checked.
func TestChecklistGate(t *testing.T) {
	testenv.Gate(t, "gate-runbook")
	needSandbox(t)
	o := newOperator(t)
	o.followChecklist()
	o.follow(step{section: "result", machine: "laptop", command: "rpp-node jobs --as me", prints: []string{"… mine … released … acme …"}})
	o.follow(step{section: "result", machine: "a", command: "rpp-node cluster verify-backup cluster.backup --digest HEX", prints: []string{"…: 1 job, 1 intact proof, 1 intact circuit file"}})
	fmt.Printf("checklist commands=%d failed=%d\n", o.commands, o.failed)
}

// operator follows documents, command by command.
type operator struct {
	t                *testing.T
	ctx              context.Context
	machines         map[string]*machine
	token            string // printed last
	job, witness     string // what was shown last, as people copy it from one command to the next
	digest           string // of the last backup
	commands, failed int
}

// nodes are three voters and a worker.
var nodes = []string{"a", "b", "c", "w1"}

func newOperator(t *testing.T) *operator {
	bin, dir := program(t), t.TempDir()
	nodelog.PrintOnFailure(t, filepath.Join(dir, "*", "node.log"))
	hosts := append(slices.Clone(nodes), "laptop")
	lab, err := netlab.New(1, hosts...)
	if err != nil {
		testenv.SkipMissing(t, "no network namespaces or TAP devices: %v", err)
	}
	t.Cleanup(lab.Close)
	o := &operator{t: t, ctx: t.Context(), machines: map[string]*machine{}}
	for _, name := range hosts {
		m, err := newMachine(lab.Host(name), filepath.Join(dir, name), bin)
		if err != nil {
			t.Fatal(err)
		}
		o.machines[name] = m
	}
	return o
}

// followChecklist runs every command of the production checklist, which makes three voters and a worker.
func (o *operator) followChecklist() {
	for _, s := range readSteps(o.t, "docs/operate/production.md") {
		o.follow(s)
		if o.failed > 0 {
			o.t.FailNow()
		}
	}
}

// found sets up the cluster, and gives the first machine the identity of a validator, which the incidents need.
func (o *operator) found() {
	o.followChecklist()
	o.follow(step{section: "set-up", machine: "a", command: `rpp-node join "$(rpp-node tokens create validator --tenant acme)" --data me`})
	o.commands = 0
}

// serviceCommand returns the command that a systemd unit of the package runs.
func (o *operator) serviceCommand(unit string) string {
	text, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "systemd", unit+".service"))
	command := regexp.MustCompile(`(?m)^ExecStart=(.*)$`).FindSubmatch(text)
	if command == nil {
		o.t.Fatalf("the unit %s has no command: %v", unit, err)
	}
	return string(command[1])
}

var (
	joinToken    = regexp.MustCompile(`(rpp1\.\S+)`)
	jobShown     = regexp.MustCompile(`(?m)^([0-9a-f]{64}) `)
	witnessShown = regexp.MustCompile(`"witness_digest": "([^"]+)"`)
	digestShown  = regexp.MustCompile(`(?i)digest:? +([0-9a-f]{64})`)
	// elsewhere is what takes minutes, and what continuous integration does in steps of its own.
	elsewhere = regexp.MustCompile(`^(scripts/(build_release|test)\.sh|scripts/analyze_simnet\.py|go run \./cmd/simnet) `)
)

// follow runs a step once, as an operator would. Where a cluster needs time, the document must
// have a command that waits.
func (o *operator) follow(s step) {
	if s.machine == "every node" {
		for _, name := range nodes {
			s.machine = name
			o.follow(s)
		}
		return
	}
	o.commands++
	m := o.machines[s.machine]
	if m == nil {
		o.t.Fatalf("%s: no machine %q", s.section, s.machine)
	}
	line := strings.NewReplacer("TOKEN", o.token, "JOB", o.job, "WITNESS", o.witness, "HEX", o.digest).Replace(s.command)
	var out, missing string
	var err error
	switch {
	case strings.HasPrefix(line, "systemctl enable --now "):
		err = m.start(o.ctx, o.serviceCommand(strings.TrimPrefix(line, "systemctl enable --now ")))
	case strings.HasPrefix(line, "apt install "): // no machine of a test has packages, or a service manager
		err = m.install(m.program)
	case strings.HasPrefix(line, "journalctl "):
		if missing = s.missing(m.log()); missing == "" && !strings.Contains(m.log(), "target=plonky3") {
			missing = "target=plonky3"
		}
	case strings.HasPrefix(line, "systemctl "):
		if !strings.Contains(line, " start ") {
			m.stop()
		}
		if !strings.Contains(line, " stop ") {
			err = m.start(o.ctx, m.command)
		}
	default:
		out, err = m.run(o.ctx, line)
		if code := exitCode(err); code > 0 {
			out += fmt.Sprintf("\nexit code %d", code)
			if s.fails() || code == 1 && missesOnlyLatency(out) {
				err = nil
			}
		}
		missing = s.missing(out)
	}
	for pattern, shown := range map[*regexp.Regexp]*string{joinToken: &o.token, jobShown: &o.job, witnessShown: &o.witness, digestShown: &o.digest} {
		if m := pattern.FindStringSubmatch(out); m != nil {
			*shown = m[1]
		}
	}
	if err != nil || missing != "" {
		o.failed++
		o.t.Errorf("%s, on %s: %s\n%v; does not print %q\n%s", s.section, s.machine, s.command, err, missing, out)
	}
}

var (
	stressError   = regexp.MustCompile(`(?m)^ERROR: `)
	missedLatency = regexp.MustCompile(`(?m)^ERROR: .*: consensus (prove|verify) p95: [\d.]+ ms exceeds the limit`)
)

// missesOnlyLatency reports whether the stress test, or its analyser, objects to nothing but its latencies. They depend
// on the machine, so 'make measure' judges them.
func missesOnlyLatency(out string) bool {
	missed := len(missedLatency.FindAllString(out, -1))
	return missed > 0 && missed == len(stressError.FindAllString(out, -1))
}

func TestOnlyLatenciesOfTheStressTestAreExcused(t *testing.T) {
	const slow = "ERROR: s.json: consensus prove p95: 5501.00 ms exceeds the limit of 5500.00 ms\n"
	const large = "ERROR: s.json: consensus proof p95: 524289.00 bytes exceeds the limit of 524288.00 bytes\n"
	for out, want := range map[string]bool{slow: true, slow + large: false, large: false, "no such file\n": false} {
		if missesOnlyLatency(out) != want {
			t.Errorf("%q: want %t", out, want)
		}
	}
}

func exitCode(err error) int {
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return exit.ExitCode()
	}
	return 0
}
