//go:build linux

package process

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/prover/circuit"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/soundness"
)

// shardTally counts what the gate has done. Kills are those of real processes.
type shardTally struct {
	mu                         sync.Mutex // guards the rest, while groups run
	runs, real, digests, flips int
	wrong, honest              int
	groups                     [5]int // by size
	kills, moves               map[string]int
}

// stopsEnv names the folder in which the test and the nodes of its program leave each other notes.
const stopsEnv = "RPP_PROCESSTEST_STOPS"

// stopping makes a release whose coordinators wait at a stage while the test says so, and of which a helper
// makes a false row when it is told to. Nobody is late or slow in it, so that what is made twice can be counted.
var stopping = []patch{
	{"cluster/worker/device/participant.go", "import (", "import (\n\"os\"\n\"strconv\"\n\"rpp-node/prover/matrix\"\n\"rpp-node/prover/engine/stark\""},
	{"cluster/worker/device/participant.go", "_, priorWork := s.state.Progress()", `_, priorWork := s.state.Progress()
	notes := os.Getenv("` + stopsEnv + `")+"/"
	g.Clock.After = func(d time.Duration) <-chan time.Time { return time.After(100 * d) }
	began := time.Now()
	g.Clock.Now = func() time.Time { return began.Add(time.Since(began) / 1000) }
	o.Begin = func(stage stark.Stage) {
		for err := os.Rename(notes+string(stage), notes+"waits"); err == nil; _, err = os.Stat(notes + "waits") {
			time.Sleep(5 * time.Millisecond)
		}
	}
	lies := t.Role == Helps && os.Remove(notes+"lie") == nil
	if lies && s.prepared != nil {
		s.state.Release()
	}
	expanded := &engine.SplitStateIn(&s.state).OnTraces
	if *expanded = nil; lies {
		*expanded = func(traces []matrix.Matrix) {
			_ = os.WriteFile(notes+"liar", []byte(strconv.Itoa(os.Getppid())), 0o600)
			for _, m := range traces {
				m.Values[0] ^= 1
			}
		}
	}`},
	{"cluster/worker/device/participant.go", "result, err = k.Make(sp, t.Witness, o)", `result, err = k.Make(sp, t.Witness, o)
		for _, err := os.Stat(notes + "holds"); err == nil; _, err = os.Stat(notes + "holds") {
			time.Sleep(5 * time.Millisecond)
		}`},
	{"scheduler/split_decision.go", "similarSpeedFactor = 2", "similarSpeedFactor = 1000"},
	// On a slow machine, a family's sample would get shards that are smaller than a block. Several helpers would then extend a lost block.
	{"scheduler/group.go", "if g.devices[0].predictRunTime(j)", "if j.AttachedBytes > 0 && g.devices[0].predictRunTime(j)"},
	{"scheduler/links.go", "= 4 * time.Second, 10", "= 10 * time.Minute, 10"},
	{"scheduler/stall.go", "+stepLeasePeriods*p.s.config.Lease", "+time.Hour"},
	{"scheduler/report.go", "r.LinkRate", "0"},
	{"scheduler/config.go", "300 * time.Millisecond", "time.Hour"},
}

// sharing is a cluster that splits every proof.
type sharing struct {
	*rig
	n       *shardTally
	notes   string
	samples uint64
	hash    merkle.Kind
	rows    uint64 // of a proof in which nothing is made twice
	leaves  uint64
}

func newSharing(t *testing.T, n *shardTally) *sharing {
	s := &sharing{n: n, notes: t.TempDir(), samples: seed(t) << 32}
	t.Setenv(stopsEnv, s.notes)
	bin, err := faultyProgram(t.TempDir(), failing) // The faults of a GPU do not affect CPUs, so two gates share one build.
	if err != nil {
		t.Fatal(err)
	}
	s.rig = newRig(t, seed(t), &tally{}, options{program: bin, adapt: func(_ string, c *config.Config) {
		splitAlways(c)
		c.Advanced.Lease, c.Advanced.Election = config.Default().Advanced.Lease, config.Duration(time.Second)
	}})
	s.validator("acme")
	return s
}

func (s *sharing) must(err error) {
	if s.t.Helper(); err != nil {
		s.t.Fatal(err)
	}
}

// only drains all workers but so many.
func (s *sharing) only(count int) {
	for _, p := range s.workers() { // the devices of one that was killed are listed while its leases run
		s.must(s.await("a session of "+p.name, func() bool { return strings.Contains(p.words(), `msg="session with the leader" `) }))
	}
	s.must(s.awaitWhole())
	for i, p := range s.workers() {
		_, err := s.operator().Cluster.Drain(s.t.Context(), &rppv1.DrainRequest{Node: p.name, Undo: i < count})
		s.must(err)
	}
}

// leases are those of a job so far, by role.
func (s *sharing) leases(id []byte) map[string][]*rppv1.Span {
	resp, err := s.access("acme").Jobs.Get(s.t.Context(), &rppv1.GetRequest{Id: id, Timeline: true})
	s.must(err)
	all := map[string][]*rppv1.Span{}
	for _, span := range resp.Timeline.GetSpans() {
		if span.Kind == "lease" {
			all[span.Name] = append(all[span.Name], span)
		}
	}
	return all
}

func (s *sharing) first(id []byte, role string) *rppv1.Span {
	leases := s.leases(id)
	if len(leases[role]) == 0 {
		s.t.Fatalf("nobody is to %s: %v", role, leases)
	}
	return leases[role][0]
}

// prove has a family's sample proved, does something meanwhile, and wants the bytes of a local proof.
func (s *sharing) prove(family string, meanwhile func(id []byte)) (id []byte) {
	f, err := circuit.ByName(family)
	s.must(err)
	s.samples++
	w, err := f.Sample(f.DefaultSize, s.samples)
	s.must(err)
	want := newTask(s.t, family, w.Binary(), soundness.Profiles()[0], s.hash).file
	ctx, cancel := context.WithTimeout(s.t.Context(), waitTimeout)
	defer cancel()
	c := s.access("acme")
	resp, err := c.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: family, Hash: s.hash.String(), Witness: w.Binary()})
	s.must(err)
	if id = resp.Job.Id; meanwhile != nil {
		meanwhile(id)
	}
	job, err := c.Watch(ctx, [32]byte(id), func(*rppv1.Job) error { return nil })
	s.must(err)
	got, err := c.FetchFile(ctx, id, job.ProofDigest)
	if s.must(err); !bytes.Equal(got, want) {
		s.n.digests++
		s.n.wrong++
	}
	s.n.runs++
	s.n.real++
	return id
}

// work is what the participants who were there at the end have of a proof, and how much of it from before.
func (s *sharing) work(id []byte) (rows, leaves, kept uint64) {
	leases := s.leases(id)
	for _, l := range slices.Concat(leases["conduct"], leases["help"]) {
		if l.Outcome == "proved" || l.Outcome == "helped" {
			rows, leaves, kept = rows+l.RowsExtended+l.RowsKept, leaves+l.LeavesHashed+l.LeavesKept, kept+l.RowsKept
		}
	}
	return rows, leaves, kept
}

// stopAt lets a coordinator wait when it begins a stage.
func (s *sharing) stopAt(stage stark.Stage) {
	s.must(os.WriteFile(filepath.Join(s.notes, string(stage)), nil, 0o600))
}

// awaitStop returns when a coordinator waits at a stage, with the function that lets it continue.
func (s *sharing) awaitStop(stage stark.Stage) (resume func()) {
	waits := filepath.Join(s.notes, "waits")
	s.must(s.await("a conductor at "+string(stage), func() bool { _, err := os.Stat(waits); return err == nil }))
	return func() { s.must(os.Remove(waits)) }
}

// killAt kills the node of a role when a proof over so many workers has come to a stage.
func (s *sharing) killAt(role string, stage stark.Stage, workers int) {
	s.only(workers)
	s.stopAt(stage)
	var victim *process
	id := s.prove("consensus", func(id []byte) {
		resume := s.awaitStop(stage)
		if victim = s.leader(); role != "leader" {
			victim = s.node(path.Dir(s.first(id, role).Device))
		}
		victim.kill()
		if role == "leader" { // or the next one would hear of some reports only
			s.must(s.await("the crew under a new leader", func() bool { l := s.leases(id); return len(l["conduct"])+len(l["help"]) == workers }))
		}
		resume()
	})
	s.n.kills[role]++
	rows, leaves, kept := s.work(id)
	leases, attempts := s.leases(id), 1
	if role == "conduct" {
		attempts = 2
	}
	// A helper's report may come after the release, and a last step needs no rows: less is no fault.
	if rows > s.rows || leaves > s.leaves || len(leases["conduct"]) != attempts || len(leases["prove"]) > 0 || (kept > 0) != (attempts == 2 && stage != stark.StageTrace) {
		s.t.Errorf("%s killed at %s: %d rows of %d, %d leaves of %d, %d rows kept: %v", role, stage, rows, s.rows, leaves, s.leaves, kept, leases)
	}
	s.t.Logf("%s of %d killed at %s: those left have made %d rows of %d and %d leaves of %d, %d rows before", role, workers, stage, rows, s.rows, leaves, s.leaves, kept)
	s.restart(victim)
}

// loseLate kills a helper after the quotient, and then the coordinator of the same proof. The successor must not
// repeat a commitment, although half of the subtrees are lost.
func (s *sharing) loseLate() {
	s.only(4)
	s.stopAt(stark.StageOpen)
	var victims []*process
	id := s.prove("consensus", func(id []byte) {
		kill := func(role string) {
			victim := s.node(path.Dir(s.first(id, role).Device))
			victim.kill()
			victims = append(victims, victim)
			s.n.kills[role]++
		}
		resume := s.awaitStop(stark.StageOpen)
		kill("help")
		s.stopAt(stark.StageFold)
		resume()
		resume = s.awaitStop(stark.StageFold)
		kill("conduct")
		resume()
	})
	leases := s.leases(id)
	if len(leases["conduct"]) != 2 || len(leases["prove"]) > 0 {
		s.t.Fatalf("after two late losses, no helper has taken over: %v", leases)
	}
	takeover := max(leases["conduct"][0].StartUs, leases["conduct"][1].StartUs)
	resp, err := s.access("acme").Jobs.Get(s.t.Context(), &rppv1.GetRequest{Id: id, Timeline: true})
	s.must(err)
	steps := map[string]int{} // the shards in the successor's journal
	for _, span := range resp.Timeline.GetSpans() {
		if span.StartUs >= takeover { // The killed coordinator has reported its steps while it ran.
			steps[span.Name] += len(span.Shards)
		}
	}
	if steps["query"] == 0 || steps["commit-trace"]+steps["commit-lookup"]+steps["commit-quotient"] > 0 {
		s.t.Errorf("the successor has repeated a commitment, or has not reported its steps: %v", steps)
	}
	for _, victim := range victims {
		s.restart(victim)
	}
}

func (s *sharing) quarantined() []*rppv1.QuarantineEntry {
	resp, err := s.operator().Cluster.ListQuarantine(s.t.Context(), &rppv1.ListQuarantineRequest{})
	s.must(err)
	return resp.Entries
}

// lie has a helper make a false row. It must be blamed, and nobody else.
func (s *sharing) lie() {
	s.only(2)
	s.must(os.WriteFile(filepath.Join(s.notes, "lie"), nil, 0o600))
	liar := s.first(s.prove("pruning", nil), "help").Device
	s.n.flips++
	s.must(s.await("a device in quarantine", func() bool { return len(s.quarantined()) > 0 }))
	_, err := s.operator().Cluster.LiftQuarantine(s.t.Context(), &rppv1.LiftQuarantineRequest{Kind: "device", Subject: liar})
	s.must(err)
}

// apart has two workers reach the leader, and not each other.
func (s *sharing) apart() {
	s.only(2)
	s.lab.Cut("worker-1", "worker-2")
	defer s.lab.Heal()
	first := s.leases(s.prove("pruning", nil))
	helped := slices.ContainsFunc(first["help"], func(l *rppv1.Span) bool { return l.Outcome == "helped" || l.RowsExtended > 0 })
	if helped || len(first["conduct"])+len(first["prove"]) != 1 {
		s.t.Errorf("want one attempt in which no helper has worked, because the workers cannot connect: %v", first)
	}
	if next := s.leases(s.prove("pruning", nil)); len(next["prove"]) != 1 || len(next) != 1 {
		s.t.Errorf("the next job is not granted whole: %v", next)
	}
}

// TestShardsGate wants one proof of each witness, whoever shares it and whatever happens to them.
func TestShardsGate(t *testing.T) {
	testenv.Gate(t, "gate-shards")
	scale := testenv.Scale(t)
	n := &shardTally{digests: 1, kills: map[string]int{}, moves: map[string]int{}}
	t.Run("crews", func(t *testing.T) { playGroups(t, uint64(500/scale), n) })
	t.Logf("crews by size: %v; results: %v", n.groups[1:], n.moves)
	for _, step := range strings.Fields("commit-trace commit-lookup evaluate commit-quotient open reduce commit-fold fold gather grind query") {
		if scale == 1 && (n.moves["hedged "+step]+n.moves["inherited "+step] == 0 || n.moves["stolen commit-trace"] == 0) {
			t.Errorf("no shard was moved at %s, or none stolen", step)
		}
	}
	t.Run("processes", func(t *testing.T) {
		s := newSharing(t, n)
		s.only(4)
		coordinator := s.first(s.prove("consensus", nil), "conduct")
		s.rows, s.leaves = 4*coordinator.RowsExtended, 4*coordinator.LeavesHashed
		for i, stage := range []stark.Stage{
			stark.StageTrace, stark.StageLookup, stark.StageQuotient, stark.StageCommit, stark.StageOpen, stark.StageReduce, stark.StageFold, stark.StageGrind, stark.StageQuery,
		} {
			for k, role := range []string{"leader", "conduct", "help"} {
				if scale == 1 || stage == stark.StageCommit {
					s.killAt(role, stage, 4>>((i+k)%2))
				}
			}
		}
		s.loseLate()
		s.lie()
		s.apart()
		n.honest = len(s.quarantined())
	})
	fmt.Printf("shards runs=%d digests=%d leader_kills=%d conductor_kills=%d participant_kills=%d flips=%d released_wrong=%d honest_quarantined=%d\n",
		n.runs, n.digests, n.kills["leader"], n.kills["conduct"], n.kills["help"], n.flips, n.wrong, n.honest)
	if n.digests != 1 || n.honest != 0 || scale == 1 && n.real < 20 {
		t.Errorf("%d runs on processes, want 20, one digest, and nobody honest in quarantine", n.real)
	}
}
