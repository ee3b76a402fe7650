package sim

import (
	"bufio"
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv"
)

const (
	// seedsFull is how many seeds the full gate runs; SCALE divides it.
	seedsFull = 10_000
	corpus    = "testdata/corpus.txt"
)

var (
	seedFlag       = flag.Uint64("sim.seed", 0, "the seed that TestSeed runs; with -v it is traced")
	circuitsFlag   = flag.Bool("sim.circuits", false, "TestSeed runs with registered circuits")
	attachedFlag   = flag.Bool("sim.attached", false, "TestSeed runs with registered circuits and attached jobs")
	aggregatesFlag = flag.Bool("sim.aggregates", false, "TestSeed runs with aggregations and histories")
	mixedFlag      = flag.Bool("sim.mixed", false, "TestSeed runs greedy tenants with long and short jobs")
	groupsFlag     = flag.Bool("sim.groups", false, "TestSeed runs large proving groups")
	hidingFlag     = flag.Bool("sim.hiding", false, "TestSeed runs large proving groups with hiding jobs")
	fromFlag       = flag.Uint64("sim.from", 0, "the first seed that TestSeeds runs")
	countFlag      = flag.Uint64("sim.count", 0, "how many it runs, if not as many as usual")
)

// TestSeed repeats one run.
func TestSeed(t *testing.T) {
	var trace io.Writer
	if testing.Verbose() && flag.Lookup("test.run").Value.String() != "" { // not when all tests run
		trace = os.Stdout
	}
	o := Run(*seedFlag, Seams{
		Circuits: *circuitsFlag || *attachedFlag, Attached: *attachedFlag, Aggregates: *aggregatesFlag, Mixed: *mixedFlag,
		Groups: *groupsFlag || *hidingFlag, Hiding: *hidingFlag,
	}, trace)
	t.Logf("seed %d: %s, %d events in %v", *seedFlag, &o, o.Events, o.Simulated)
	for _, v := range o.Violations {
		t.Error(v)
	}
	for _, finding := range o.Findings {
		t.Log("finding:", finding)
	}
}

func TestSameSeedSameRun(t *testing.T) {
	testenv.Long(t)
	for seed := range uint64(7) {
		var a, b bytes.Buffer
		seams := Seams{Aggregates: seed%2 == 1, Mixed: seed == 4, Groups: seed == 6}
		first, second := Run(seed, seams, &a), Run(seed, seams, &b)
		if first.Hash != second.Hash || !bytes.Equal(a.Bytes(), b.Bytes()) {
			t.Errorf("seed %d: two runs differ", seed)
		}
		if other := Run(seed+1, seams, nil); other.Hash == first.Hash {
			t.Errorf("seeds %d and %d are the same run", seed, seed+1)
		}
	}
}

// A jump moves a node's wall clock, and leaves its durations alone.
func TestClockJump(t *testing.T) {
	n := &node{w: &world{now: 1500 * time.Millisecond}}
	before := n.wall()
	n.w.now, n.offset = n.w.now+time.Second, -time.Hour
	after := n.wall()
	if after.Sub(before) != time.Second || !after.Equal(epoch.Add(n.w.now-time.Hour)) || after.Round(0).Sub(before) != time.Second-time.Hour {
		t.Errorf("the clock shows %v, then %v", before, after)
	}
}

// TestCorpus runs the seeds that have failed once.
func TestCorpus(t *testing.T) {
	f, err := os.Open(corpus)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		word, why, _ := strings.Cut(lines.Text(), " ")
		if word == "" || word == "#" {
			continue
		}
		seed, err := strconv.ParseUint(word, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		if o := Run(seed, Seams{Basic: strings.HasPrefix(why, "(basic)")}, nil); len(o.Violations) > 0 {
			t.Errorf("seed %d: %s", seed, o.Violations[0])
		}
	}
}

// sum adds outcomes up.
type sum struct {
	mu     sync.Mutex
	total  Outcome
	failed map[uint64]Outcome
	found  map[uint64]string // the first finding of each seed
}

func (s *sum) add(seed uint64, o Outcome) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := &s.total
	t.Faults += o.Faults
	t.Lost += o.Lost
	t.Duplicated += o.Duplicated
	t.Unverified += o.Unverified
	t.Stuck += o.Stuck
	t.Diverged += o.Diverged
	for i, n := range o.Hits {
		t.Hits[i] += n
	}
	if len(o.Violations) > 0 {
		s.failed[seed] = o
	}
	if len(o.Findings) > 0 {
		s.found[seed] = o.Findings[0]
	}
}

// One of seedsPerFinding seeds may have findings. Samples vary by chance, so a sample may have one such seed
// for each seedsPerChance seeds or part thereof, up to findingsByChance.
const seedsPerFinding, seedsPerChance, findingsByChance = 300, 100, 3

// checkFindings compares the number of seeds with findings to the budget for n seeds.
func (s *sum) checkFindings(t *testing.T, n uint64) {
	for _, seed := range sortedKeys(s.found) {
		t.Logf("seed %d has a finding: %s", seed, s.found[seed])
	}
	budget := int(max(n/seedsPerFinding, min((n+seedsPerChance-1)/seedsPerChance, findingsByChance)))
	fmt.Printf("sim %s seeds=%d failed=%d with_findings=%d budget=%d\n", t.Name(), n, len(s.failed), len(s.found), budget)
	if len(s.found) > budget {
		t.Errorf("%d of %d seeds have findings, but the budget is %d", len(s.found), n, budget)
	}
}

// runSeeds runs n seeds on all cores.
func runSeeds(from, n uint64, seams Seams) *sum {
	s := &sum{failed: map[uint64]Outcome{}, found: map[uint64]string{}}
	var wg sync.WaitGroup
	cores := uint64(runtime.GOMAXPROCS(0))
	for core := range cores {
		wg.Go(func() {
			for seed := from + core; seed < from+n; seed += cores {
				s.add(seed, Run(seed, seams, nil))
			}
		})
	}
	wg.Wait()
	return s
}

// gateSeeds is how many seeds to run.
func gateSeeds(t *testing.T) uint64 {
	switch {
	case *countFlag != 0:
		return *countFlag
	case testenv.InGate():
		return uint64(testenv.Scaled(t, seedsFull))
	}
	return 25
}

// modeSeeds returns the number of seeds of a mode, which gets one seed for each share seeds of TestSeeds. It skips
// the test unless the gate or -sim.count asks for seeds.
func modeSeeds(t *testing.T, share uint64) uint64 {
	t.Helper()
	if *countFlag != 0 {
		return *countFlag
	}
	testenv.Gate(t, "gate-sim")
	return gateSeeds(t) / share
}

// TestSeeds runs clusters from seeds: nothing is lost, released twice or without having been
// verified, nothing gets stuck, no two voters differ, and every fault and path of hits.go is
// met. `make gate-sim` runs it at full size.
func TestSeeds(t *testing.T) {
	n := gateSeeds(t)
	s := runSeeds(*fromFlag, n, Seams{})
	for _, seed := range sortedKeys(s.failed) {
		o := s.failed[seed]
		t.Errorf("seed %d: %s\n%s\nrepeat: go test ./cluster/test/sim -run '^TestSeed$' -v -args -sim.seed=%d",
			seed, &o, strings.Join(o.Violations, "\n"), seed)
		keep(t, seed, o.Violations[0])
	}
	s.checkFindings(t, n)
	for h, times := range s.total.Hits[:seenRegistration] {
		if times == 0 && n >= seedsFull/10 { // fewer are too few to meet each
			t.Errorf("%s: none in %d seeds", hit(h), n)
		}
	}
	t.Logf("%d seeds met: %s", n, met(s.total.Hits))
	fmt.Printf("sim seeds=%d faults=%d lost=%d duplicated=%d unverified=%d stuck=%d diverged=%d\n",
		n, s.total.Faults, s.total.Lost, s.total.Duplicated, s.total.Unverified, s.total.Stuck, s.total.Diverged)
}

// met lists what was injected and met.
func met(hits [hitsCount]int) string {
	var list []string
	for h, times := range hits {
		list = append(list, fmt.Sprintf("%d %s", times, hit(h)))
	}
	return strings.Join(list, ", ")
}

// keep adds a seed to the corpus.
func keep(t *testing.T, seed uint64, why string) {
	f, err := os.OpenFile(corpus, os.O_APPEND|os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		t.Error(err)
		return
	}
	defer f.Close()
	if _, err := fmt.Fprintf(f, "%d %s\n", seed, why); err != nil {
		t.Error(err)
	}
}
