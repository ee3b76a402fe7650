package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/prover/platform/testenv"
)

var nodeVariant = VariantID{Family: AggregateFamily, Variant: "join", Profile: AggregateFamily, Hash: "poseidon2"}

// planned is an aggregation with the statements of its nodes.
type planned struct {
	AggregationLayout
	statements []Statement
}

// planFor lifts each of the numbered jobs, and joins the lifts from left to right, onto a head unless that is zero.
func planFor(tenant, history string, head JobID, jobs ...int) *planned {
	p := &planned{AggregationLayout: AggregationLayout{Tenant: tenant, Set: d(9), History: history, Class: 2, OntoHead: head != JobID{}, Leaves: uint32(len(jobs))}}
	var ids []JobID
	if p.OntoHead {
		ids = append(ids, head)
	}
	for _, i := range jobs {
		ids = append(ids, job(i))
	}
	for _, id := range ids {
		p.Inputs = append(p.Inputs, Input{Job: id})
	}
	add := func(k NodeKind, children ...uint16) uint16 {
		spec := fmt.Append(nil, k, ids[children[0]], ids[children[len(children)-1]])
		p.Nodes, p.statements = append(p.Nodes, TreeNode{k, children}), append(p.statements, Statement{Spec: spec, VariantID: nodeVariant, Fingerprint: d(1)})
		ids = append(ids, JobIDOf(spec))
		return uint16(len(ids) - 1)
	}
	var left uint16
	for place := len(p.Inputs) - len(jobs); place < len(p.Inputs); place++ {
		if right := add(LiftNode, uint16(place)); place == 0 {
			left = right
		} else {
			left = add(JoinNode, left, right)
		}
	}
	p.Root = ids[left]
	return p
}

func plan(tenant string, jobs ...int) *planned { return planFor(tenant, "", JobID{}, jobs...) }

func (p *planned) submit() *SubmitAggregation {
	return &SubmitAggregation{AggregationLayout: p.AggregationLayout}
}

func (p *planned) cancel() *CancelAggregation {
	return &CancelAggregation{Tenant: p.Tenant, ID: p.ID()}
}

func (p *planned) job(node int) JobID { return JobIDOf(p.statements[node].Spec) }

func (p *planned) node(acceptIndex uint64, node int) *SubmitNode {
	return &SubmitNode{Aggregation: p.ID(), AcceptIndex: acceptIndex, Node: uint32(node), Statement: p.statements[node], Demand: Demand{Class: 2, Cells: 1 << 20}}
}

// node is the command for a node of the aggregation's present life.
func (l *lab) node(p *planned, node int) *SubmitNode {
	if a := l.s.aggregations[p.ID()]; a != nil {
		return p.node(a.AcceptIndex, node)
	}
	return p.node(0, node)
}

// releaseOf releases any job whose fingerprint is d(1). The digest of the proof is the job's ID.
func releaseOf(id JobID) *ReleaseJob {
	c := &ReleaseJob{Job: id, ProofDigest: Digest(id), ProofBytes: 70_000, Assembler: n(0)}
	for v := range 2 {
		c.Receipts = append(c.Receipts, SignReceipt(nodes[v].key, n(v), ReceiptClaim{
			Cluster: "cluster-1", Job: id, Spec: Digest(id), Proof: Digest(id), Fingerprint: d(1), Build: "build-1",
		}))
	}
	return c
}

func importOf(tenant string) *SubmitJob {
	c := submit(30, tenant, "import")
	c.VariantID = nodeVariant
	return c
}

// leaves submits and releases the numbered jobs for a tenant.
func (l *lab) leaves(t *testing.T, tenant string, jobs ...int) {
	t.Helper()
	for _, i := range jobs {
		l.accept(t, submit(i, tenant, fmt.Sprint("leaf ", i)), releaseOf(job(i)))
	}
}

// prove submits and releases some nodes.
func (l *lab) prove(t *testing.T, p *planned, nodes ...int) {
	t.Helper()
	for _, i := range nodes {
		l.accept(t, l.node(p, i), releaseOf(p.job(i)))
		l.sound(t)
	}
}

// refuse checks that a command is refused and changes nothing.
func (l *lab) refuse(t *testing.T, c Command, want fault.Code, words string) {
	t.Helper()
	before := body(l.s)
	if err := l.do(c).Err; !fault.Is(err, want) || !strings.Contains(err.Error(), words) || body(l.s) != before {
		t.Fatalf("%T: %v, want %s with %q and no change", c, err, want, words)
	}
}

func (l *lab) wantAggregation(t *testing.T, p *planned, state JobState) *Aggregation {
	t.Helper()
	l.sound(t)
	a, _ := l.s.Aggregation(p.ID())
	if a == nil || a.State != state {
		t.Fatalf("aggregation %+v, want it %s", a, state)
	}
	return a
}

func (l *lab) wantJobs(t *testing.T, state JobState, ids ...JobID) {
	t.Helper()
	for i, id := range ids {
		if got := l.s.stateOf(id); got != state {
			t.Errorf("job %d of %d is %s, want %s", i+1, len(ids), got, state)
		}
	}
}

func TestSubmitAggregation(t *testing.T) {
	given := []Command{submit(0, "a", "k"), submit(1, "a", "l"), submit(2, "b", "k")}
	after := func(more ...Command) []Command { return slices.Concat(given, more) }
	changed := func(change func(*AggregationLayout)) Command {
		c := plan("a", 0, 1).submit()
		change(&c.AggregationLayout)
		return c
	}
	good := plan("a", 0, 1)
	run(t, []row{
		{name: "unfinished inputs", given: given, when: good.submit(), then: func(t *testing.T, l *lab, r Result) {
			if a := l.wantAggregation(t, good, Accepted); r.Existing || r.Aggregation != a || !a.ContainsFamily("pruning") || a.ContainsFamily("state") {
				t.Errorf("result %+v", r)
			}
		}},
		{name: "repeated while frozen", given: after(good.submit(), &FreezeFamily{Family: "pruning"}), when: good.submit()},
		{name: "before the upgrade", lab: func() *lab { return labOf(4) }, given: given, when: good.submit(), want: fault.CodeNotFinalised},
		{name: "another tenant's job", given: given, when: plan("a", 0, 2).submit(), want: fault.CodeNoJob},
		{name: "a failed input", given: after(fail(1)), when: good.submit(), want: fault.CodeChildFailed},
		{name: "a frozen family", given: after(&FreezeFamily{Family: "pruning"}), when: good.submit(), want: fault.CodeFrozen},
		{name: "frozen aggregates", given: after(&FreezeFamily{Family: AggregateFamily}), when: good.submit(), want: fault.CodeFrozen},
		{name: "another frozen family", given: after(&FreezeFamily{Family: "state"}), when: good.submit()},
		{name: "a closed intake", given: after(&CloseIntake{Tenant: "a", UntilMS: 2_000_000}), when: good.submit(), want: fault.CodeIntakeClosed},
		{name: "no inputs", when: changed(func(l *AggregationLayout) { l.Inputs = nil }), want: fault.CodeField},
		{name: "too many inputs", when: changed(func(l *AggregationLayout) { l.Inputs = make([]Input, MaxInputs+1) }), want: fault.CodeTooBig},
		{name: "a sealed history", given: given, when: changed(func(l *AggregationLayout) { l.History, l.Seal = "h", "keccak" }), want: fault.CodeField},
		{name: "two roots", given: given, when: changed(func(l *AggregationLayout) { l.Nodes = l.Nodes[:2] }), want: fault.CodeField},
		{name: "a child with two parents", given: given, when: changed(func(l *AggregationLayout) { l.Nodes[1].Children[0] = 0 }), want: fault.CodeField},
		{name: "a node as its own child", given: given, when: changed(func(l *AggregationLayout) { l.Nodes[2].Children[1] = 4 }), want: fault.CodeField},
		{name: "a node without an aggregation", when: &SubmitJob{Tenant: "a", IdempotencyKey: "k", Statement: good.statements[0]}, want: fault.CodeField},
		{name: "cancelled by another tenant", given: after(good.submit()), when: &CancelAggregation{Tenant: "b", ID: good.ID()}, want: fault.CodeNoAggregation},
		{name: "cancelled", given: after(good.submit()), when: good.cancel(), then: is(0, Accepted)},
	})
}

func TestLargestAggregationFitsAnEntry(t *testing.T) {
	p := planFor(strings.Repeat("t", maxNameBytes), strings.Repeat("h", MaxHistoryNameBytes), JobID{1}, make([]int, MaxInputs)...)
	p.Nodes = append(p.Nodes, TreeNode{AdoptNode, []uint16{0}}, TreeNode{SealNode, []uint16{0}})
	c := p.submit()
	c.Actor = strings.Repeat("a", maxActorBytes)
	if b, err := Encode(c); err != nil || len(b) > MaxEntryBytes || len(p.Nodes) != maxNodes {
		t.Errorf("%d nodes take %d bytes: %v", len(p.Nodes), len(b), err)
	}
}

func TestNodesFollowTheirChildren(t *testing.T) {
	l, p := newLab(), plan("a", 0, 1)
	l.accept(t, submit(0, "a", "k"), submit(1, "a", "l"), p.submit(), &Configure{Configuration: Configuration{1, 1, 100, 1e6}})
	l.refuse(t, l.node(p, 0), fault.CodeNotReleased, "node 1")
	l.accept(t, releaseOf(job(0)), &CloseIntake{Tenant: "a", UntilMS: 2_000_000})
	l.accept(t, l.node(p, 0), l.node(p, 0)) // beyond both limits on live jobs
	if got := l.s.Progress(l.wantAggregation(t, p, Accepted)); got != (Progress{InputsReleased: 1, NodesLive: 1}) {
		t.Errorf("progress %+v", got)
	}
	l.s.References(func(k ArtifactKind, d Digest) {
		if k == WitnessArtifact && d != spec(1).WitnessDigest {
			t.Errorf("the state refers to witness %s", d)
		}
	})
	l.accept(t, releaseOf(job(1)), releaseOf(p.job(0)), l.node(p, 1))
	l.refuse(t, l.node(p, 2), fault.CodeNotReleased, "node 3")
	l.accept(t, releaseOf(p.job(1)))
	wrong := l.node(p, 2)
	wrong.Spec = []byte("another root")
	l.refuse(t, wrong, fault.CodeField, "is not node 3")
	l.prove(t, p, 2)
	l.wantAggregation(t, p, Released)
	l.refuse(t, p.cancel(), fault.CodeFinal, "released")
}

func TestFailedAggregationNamesItsJobAndIsRevived(t *testing.T) {
	l, p := newLab(), plan("a", 0, 1, 2)
	l.leaves(t, "a", 0, 1)
	l.accept(t, submit(2, "a", "k"), p.submit())
	l.prove(t, p, 0)
	stale := l.node(p, 1)
	l.accept(t, stale, fail(2))
	if a := l.wantAggregation(t, p, Failed); a.Code != fault.CodeChildFailed || a.Culprit != job(2) || !strings.HasPrefix(a.Reason, "input 3 (job "+job(2).String()) {
		t.Errorf("verdict %s: %s", a.Code, a.Reason)
	}
	l.wantJobs(t, Cancelled, p.job(1))

	l.accept(t, submit(2, "a", "k"), p.submit())
	l.refuse(t, stale, fault.CodeFinal, "has ended")
	l.refuse(t, &FailAggregation{ID: p.ID(), AcceptIndex: stale.AcceptIndex, Code: fault.CodeAggregateSet}, fault.CodeFinal, "has ended")
	l.accept(t, l.node(p, 0), l.node(p, 1))
	l.wantJobs(t, Released, p.job(0))
	l.accept(t, &FailJob{Job: p.job(1), Code: fault.CodeVerifiersDisagree, Reason: strings.Repeat("ß", maxReasonBytes/2)})
	if a := l.wantAggregation(t, p, Failed); a.Code != fault.CodeVerifiersDisagree || a.RevivalCount != 1 || !strings.HasPrefix(a.Reason, "node 2 (lift, ") {
		t.Errorf("verdict %s: %s", a.Code, a.Reason)
	}
}

// The failure of an input cancels nodes that were accepted before and after that input.
func TestJobsThatEndTogetherKeepTheirOrder(t *testing.T) {
	for _, finished := range []uint32{1, 100} {
		l, p := newLab(), plan("a", 0, 1, 2)
		l.accept(t, submit(0, "a", "k"), submit(1, "a", "l"), submit(2, "a", "m"), p.submit(), releaseOf(job(0)), releaseOf(job(1)))
		l.accept(t, l.node(p, 1), l.node(p, 0), &Configure{Configuration: Configuration{9, 9, finished, 1e6}})
		if r := l.do(fail(2)); r.Err != nil || r.Job.State != Failed {
			t.Fatalf("result %+v", r)
		}
		l.wantAggregation(t, p, Failed)
		l.wantJobs(t, Cancelled, p.job(0), p.job(1))
	}
}

func TestSharedNodeLivesWhileAnAggregationHasIt(t *testing.T) {
	l := newLab()
	first, second, foreign := plan("a", 0), plan("a", 0, 1), plan("b", 0)
	l.leaves(t, "a", 0, 1)
	l.leaves(t, "b", 0)
	for _, p := range []*planned{first, second, foreign} {
		l.accept(t, p.submit())
		l.accept(t, l.node(p, 0))
	}
	for _, step := range []struct {
		ends   *planned
		wanted []string
	}{{first, []string{"a", "b"}}, {second, []string{"b"}}, {foreign, nil}} {
		l.accept(t, step.ends.cancel())
		l.wantAggregation(t, step.ends, Cancelled)
		if j := l.s.jobs[first.Root]; !slices.Equal(j.activeTenants(), step.wanted) || j.IsLive() != (step.wanted != nil) {
			t.Errorf("the node is %s and wanted by %v, want %v", j.State, j.activeTenants(), step.wanted)
		}
	}

	// A tenant gets a root that another tenant's aggregation has made by subscribing to it.
	l.accept(t, first.submit(), foreign.submit())
	l.prove(t, first, 0)
	l.wantAggregation(t, foreign, Accepted)
	l.accept(t, l.node(foreign, 0))
	l.wantAggregation(t, foreign, Released)
}

func TestAggregationKeepsItsJobs(t *testing.T) {
	l, p := labOf(FetchesVersion-1), plan("a", 0, 1)
	l.leaves(t, "a", 0, 1, 2)
	l.accept(t, p.submit(), &Configure{Configuration: Configuration{9, 9, 1, time.Minute.Milliseconds()}})
	l.prove(t, p, 0)
	l.leaves(t, "a", 3, 4)
	l.wantJobs(t, 0, job(2), job(3))
	l.pass(t, time.Hour/2)
	l.wantJobs(t, Released, job(0), job(1), p.job(0))
	l.wantJobs(t, 0, job(4))

	l.prove(t, p, 1, 2)
	l.pass(t, time.Second)
	l.wantJobs(t, 0, job(0), job(1), p.job(0))
	l.leaves(t, "a", 5, 6, 7)
	l.wantJobs(t, Released, p.Root)
	l.pass(t, time.Minute)
	if l.sound(t); len(l.s.aggregations)+len(l.s.jobs)+len(l.s.pins) != 0 {
		t.Errorf("%d aggregations, %d jobs and %d pins are left", len(l.s.aggregations), len(l.s.jobs), len(l.s.pins))
	}
}

func TestFrozenFamilyHoldsItsAggregations(t *testing.T) {
	l, p := newLab(), plan("a", 0, 1)
	l.leaves(t, "a", 0, 1)
	l.accept(t, p.submit(), importOf("a"))
	l.accept(t, l.node(p, 0), &Contain{ID: "i", Family: "pruning"})
	l.refuse(t, l.node(p, 1), fault.CodeFrozen, "pruning")
	l.refuse(t, releaseOf(p.job(0)), fault.CodeFrozen, "pruning")
	l.accept(t, &LiftIncident{ID: "i"}, &FreezeFamily{Family: "state"}, &QuarantineWitness{})
	l.refuse(t, releaseOf(job(30)), fault.CodeFrozen, "state") // an import can contain any built-in family
	l.refuse(t, importOf("b"), fault.CodeFrozen, "state")
	l.prove(t, p, 0, 1, 2)
	l.accept(t, &UnfreezeFamily{Family: "state"}, &FreezeFamily{Family: RegisteredFamily}, releaseOf(job(30)))
	if root, imported := l.s.jobs[p.Root], l.s.jobs[job(30)]; !root.ContainsFamily("pruning") || root.ContainsFamily("state") || !imported.ContainsFamily("state") || root.Epoch+imported.Epoch != 0 {
		t.Errorf("the root has %v, and the import has %v", root.Families, imported.Families)
	}
}

func TestAggregationsAreBounded(t *testing.T) {
	testenv.Long(t)
	l := newLab()
	l.leaves(t, "a", 0)
	l.leaves(t, "b", 0)
	numbered := func(tenant string, number, inputs int) *planned {
		p := plan(tenant, make([]int, inputs)...)
		p.Set = DigestOf(fmt.Append(nil, number))
		return p
	}
	for i := range MaxTenantAggregations {
		l.accept(t, numbered("a", i, 1).submit())
	}
	l.refuse(t, numbered("a", -1, 1).submit(), fault.CodeAggregateQuota, "tenant a")
	large := numbered("b", 0, MaxInputs)
	for i := range maxTenantPositions / large.PositionCount() {
		large.Set[0] = byte(i)
		l.accept(t, large.submit())
	}
	large.Set[1]++
	l.refuse(t, large.submit(), fault.CodeAggregateQuota, "tenant b")

	spared := numbered("a", 0, 1)
	l.accept(t, spared.cancel())
	for _, a := range l.s.Aggregations("b") {
		l.accept(t, &CancelAggregation{Tenant: "b", ID: a.ID})
	}
	oldest := l.s.Aggregations("b")[0].ID
	for i := range maxFinishedPositions / large.PositionCount() {
		large.Set = DigestOf(fmt.Append(nil, "finished", i))
		l.accept(t, large.submit(), large.cancel())
	}
	if _, kept := l.s.Aggregation(oldest); kept || l.s.aggregations[spared.ID()] == nil || CheckInvariants(l.s) != nil {
		t.Errorf("tenant b keeps its old aggregation (%v), or has displaced that of tenant a; %v", kept, CheckInvariants(l.s))
	}
}

func TestRestoredAggregations(t *testing.T) {
	done, live, waiting, appended := plan("a", 0), plan("a", 1, 2), plan("a", 3), planFor("a", "h", JobID{}, 4)
	backup := func() *lab {
		l := newLab()
		l.leaves(t, "a", 0, 1, 2, 4)
		l.accept(t, submit(3, "a", "k"), done.submit(), live.submit(), waiting.submit(), appended.submit())
		l.prove(t, done, 0)
		l.prove(t, appended, 0)
		l.prove(t, live, 0)
		l.accept(t, l.node(live, 1))
		return l
	}

	l := backup()
	var needed []Digest
	for _, j := range l.s.NeededProofs() {
		needed = append(needed, j.Release.ProofDigest)
	}
	if want := []Digest{Digest(job(1)), Digest(job(2)), Digest(appended.Root), Digest(live.job(0))}; !slices.Equal(needed, want) {
		t.Errorf("needed proofs %v, want %v", needed, want)
	}
	if _, err := l.s.Recover(RecoveryOptions{Voter: n(3), HasProof: func(d Digest) bool { return slices.Contains(needed, d) }}); err != nil {
		t.Fatal(err)
	}
	l.wantAggregation(t, live, Accepted)
	l.wantJobs(t, Accepted, live.job(1))
	l.wantJobs(t, Released, appended.Root)
	if a, b := l.wantAggregation(t, done, Failed), l.wantAggregation(t, waiting, Failed); a.Code != fault.CodeLost || b.Culprit != job(3) {
		t.Errorf("verdicts %q and %q", a.Reason, b.Reason)
	}

	l = backup()
	l.s.FailLost("a backup was restored", func(ArtifactKind, Digest) bool { return false })
	l.index++
	l.wantAggregation(t, live, Failed)
	l.wantJobs(t, Cancelled, live.job(1))
	l.wantAggregation(t, appended, Released)
	l.leaves(t, "a", 5)
	l.refuse(t, planFor("a", "h", appended.Root, 5).submit(), fault.CodeChildFailed, "remove the history")
}
